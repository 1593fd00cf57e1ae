/** A local HTTP mock of GitHub's comments and GitLab's notes. It records every request.
 * Sources: docs.github.com/rest/issues/comments, and doc/api/{notes,merge_requests}.md of GitLab. */
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

interface Comment {
  readonly id: number;
  body: string;
  /** GitHub. */
  readonly user: { readonly login: string };
  /** GitLab. */
  readonly author: { readonly id: number };
}

export interface Service {
  url: string;
  readonly comments: Comment[];
  /** The latest commit of the merge request. */
  head?: string;
  /** "POST /repos/o/r/issues/1/comments" */
  readonly requests: string[];
  /** The status of replies to writes; 201 unless a test sets another. */
  writeStatus: number;
  /** Ends every connection without an answer. */
  isDown: boolean;
  add(login: string, body: string): void;
}

const BOT = "github-actions[bot]";
export const TOKEN = "s3cr3t-token";
const BOT_ID = 7;
const LISTS = /^\/repos\/o\/r\/issues\/1\/comments$|^\/projects\/42\/merge_requests\/1\/notes$/;
const ONE =
  /^\/repos\/o\/r\/issues\/comments\/(\d+)$|^\/projects\/42\/merge_requests\/1\/notes\/(\d+)$/;

/** One pull request of o/r, one merge request of project 42; both are number 1. */
export async function startService(): Promise<Service> {
  const comments: Comment[] = [];
  const requests: string[] = [];
  const add = (login: string, body: string): Comment => {
    const author = { id: login === BOT ? BOT_ID : 1 };
    const comment = { id: 100 + comments.length, body, user: { login }, author };
    comments.push(comment);
    return comment;
  };
  const service: Service = { url: "", comments, requests, writeStatus: 201, isDown: false, add };
  const answer = async (request: IncomingMessage): Promise<readonly [number, unknown]> => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://x");
    const { method = "" } = request;
    requests.push(`${method} ${pathname}`);
    const { authorization, "private-token": privateToken } = request.headers;
    if (authorization !== `Bearer ${TOKEN}` && privateToken !== TOKEN) return [401, {}];
    if (pathname === "/user") return [200, { id: BOT_ID }];
    if (pathname === "/projects/42/merge_requests/1") return [200, { sha: service.head }];
    if (method === "GET" && LISTS.test(pathname)) {
      const size = Number(searchParams.get("per_page"));
      const from = (Number(searchParams.get("page")) - 1) * size;
      return [200, comments.slice(from, from + size)];
    }
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const { body } = JSON.parse(Buffer.concat(chunks).toString()) as { body: string };
    if (service.writeStatus >= 400) return [service.writeStatus, { message: "no\n::error::x" }];
    if (method === "POST" && LISTS.test(pathname)) return [201, add(BOT, body)];
    const id = Number(
      ONE.exec(pathname)
        ?.slice(1)
        .find((each) => each !== undefined),
    );
    const found = comments.find((one) => one.id === id);
    const isUpdate = method === (pathname.startsWith("/repos") ? "PATCH" : "PUT");
    if (!isUpdate || found === undefined) return [404, {}];
    found.body = body;
    return [200, found];
  };
  const server = createServer((request, response) => {
    if (service.isDown) return void request.destroy();
    void answer(request).then(([status, value]) => {
      response.writeHead(status, { "content-type": "application/json" });
      response.end(JSON.stringify(value));
    });
  });
  service.url = await listen(server);
  return service;
}

function listen(server: Server): Promise<string> {
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => {
      resolve(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    });
  });
}
