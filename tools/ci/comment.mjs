/**
 * Keeps one comment on a pull request (GitHub) or merge request (GitLab): `node
 * tools/ci/comment.mjs FILE`.
 * FILE is what `hearsay gate --markdown FILE` wrote; its first line is the marker by which the
 * comment of the
 * run before is found. Only a comment of the same author is taken: anybody can write a marker. The
 * comment is optional. So a refusal by the service gives a warning and exit 0; only wrong usage
 * exits 2.
 *
 * GitHub: GITHUB_TOKEN, GITHUB_REPOSITORY, PULL_REQUEST (its number); COMMENT_AUTHOR,
 * GITHUB_API_URL,
 * GITHUB_SERVER_URL, GITHUB_RUN_ID where they differ or are known.
 * GitLab: HEARSAY_GITLAB_TOKEN (scope api), CI_API_V4_URL, CI_PROJECT_ID, CI_MERGE_REQUEST_IID,
 * CI_JOB_URL, CI_MERGE_REQUEST_PROJECT_ID. Jobs that `new ci gitlab` wrote up to version 1.2 call this script.
 */
import { readFileSync } from "node:fs";

const PAGE_SIZE = 100;
/** The most pages that are searched for the comment. After them a new one is written. */
const PAGES_MAX = 50;
const REQUEST_MS_MAX = 30_000;

const env = process.env;

// This file is JavaScript, because a runner may have an old Node and no packages. Its types are in comments.
/** @typedef {Record<string, string>} Headers */
/** @typedef {{ id: number, body: unknown, user?: { login: string }, author?: { id: number } }} Comment */
/**
 * @typedef {object} Service
 * @property {Headers} headers
 * @property {string} list address of all comments
 * @property {(id: number) => string} one address of one comment
 * @property {string} update method that changes a comment
 * @property {string | undefined} run address of the run's page
 * @property {(comment: Comment) => boolean} isOwn
 * @property {string} why likely cause of a refusal
 */

/** @type {(text: string) => never} */
function usage(text) {
  console.error(`comment: ${text}`);
  process.exit(2);
}

/**
 * One line that a runner shows as a warning; its text cannot inject another command.
 * @param {string} text
 */
function warn(text) {
  const line = text.replace(/[\p{Cc}\p{Cs}]+/gu, " ").slice(0, 500);
  console.log(env.GITHUB_ACTIONS === "true" ? `::warning::${line.replaceAll("%", "%25")}` : line);
}

/** @param {string | undefined} file */
function readComment(file) {
  if (file === undefined) usage("which FILE? It is what hearsay gate --markdown FILE wrote");
  let text;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    usage(
      `${JSON.stringify(file)} cannot be read (${/** @type {NodeJS.ErrnoException} */ (error).code})`,
    );
  }
  const [marker = ""] = text.split("\n", 1);
  if (!/^<!-- [^<>]+ -->$/.test(marker))
    usage(`${JSON.stringify(file)} has no marker in its first line`);
  return { marker, text };
}

/** @param {string[]} names */
function needed(...names) {
  const missing = names.filter((name) => !env[name]);
  if (missing.length > 0) usage(`${missing.join(", ")} must be set`);
  return names.map((name) => env[name] ?? "");
}

/** @returns {Service} */
function github() {
  const [token, repository, number] = needed("GITHUB_TOKEN", "GITHUB_REPOSITORY", "PULL_REQUEST");
  const issues = `${env.GITHUB_API_URL || "https://api.github.com"}/repos/${repository}/issues`;
  const author = env.COMMENT_AUTHOR || "github-actions[bot]";
  const run =
    env.GITHUB_RUN_ID && `${env.GITHUB_SERVER_URL}/${repository}/actions/runs/${env.GITHUB_RUN_ID}`;
  return {
    headers: {
      authorization: `Bearer ${token}`,
      accept: "application/vnd.github+json",
      "x-github-api-version": "2022-11-28",
    },
    list: `${issues}/${number}/comments`,
    one: (id) => `${issues}/comments/${id}`,
    update: "PATCH",
    run,
    isOwn: (comment) => comment.user?.login === author,
    why: "a pull request from a fork has a token that may only read, others need a separate job with permissions: pull-requests: write",
  };
}

/** @returns {Promise<Service>} */
async function gitlab() {
  const [token = "", api, project = "", number] = needed(
    "HEARSAY_GITLAB_TOKEN",
    "CI_API_V4_URL",
    // In the pipeline of a fork, CI_PROJECT_ID is the fork.
    env.CI_MERGE_REQUEST_PROJECT_ID ? "CI_MERGE_REQUEST_PROJECT_ID" : "CI_PROJECT_ID",
    "CI_MERGE_REQUEST_IID",
  );
  const headers = { "private-token": token };
  const notes = `${api}/projects/${encodeURIComponent(project)}/merge_requests/${number}/notes`;
  const { id } = /** @type {{ id: number }} */ (await request("GET", `${api}/user`, { headers }));
  return {
    headers,
    list: notes,
    one: (note) => `${notes}/${note}`,
    update: "PUT",
    run: env.CI_JOB_URL,
    isOwn: (note) => note.author?.id === id,
    why: "HEARSAY_GITLAB_TOKEN needs the scope api and a role that may write notes",
  };
}

/** @type {(method: string, url: string, options: { headers: Headers, body?: string }) => Promise<unknown>} */
async function request(method, url, { headers, body }) {
  const response = await fetch(url, {
    method,
    headers: { ...headers, "content-type": "application/json", "user-agent": "hearsay" },
    signal: AbortSignal.timeout(REQUEST_MS_MAX),
    ...(body === undefined ? {} : { body: JSON.stringify({ body }) }),
  });
  if (!response.ok) {
    const error = new Error(`${method} ${new URL(url).pathname} answered ${response.status}`);
    throw Object.assign(error, { isRefused: [401, 403, 404].includes(response.status) });
  }
  return response.json();
}

/**
 * Our first comment with the marker; null if there is none. @type {(service: Service, marker:
 * string) => Promise<Comment | null>}
 */
async function find({ list, headers, isOwn }, marker) {
  for (let page = 1; page <= PAGES_MAX; page++) {
    const url = `${list}?per_page=${PAGE_SIZE}&page=${page}`;
    const comments = /** @type {Comment[]} */ (await request("GET", url, { headers }));
    const found = comments.find((one) => isOwn(one) && String(one.body).startsWith(marker));
    if (found !== undefined) return found;
    if (comments.length < PAGE_SIZE) return null;
  }
  return null;
}

const { marker, text } = readComment(process.argv[2]);
/** @type {Service | undefined} */
let service;
try {
  service = env.CI_MERGE_REQUEST_IID ? await gitlab() : github();
  const { headers, run, list } = service;
  const body = run ? `${text}\n[Run and record](${run})\n` : text;
  const own = await find(service, marker);
  if (own === null) await request("POST", list, { headers, body });
  else await request(service.update, service.one(own.id), { headers, body });
  console.log(own === null ? "comment: written" : `comment: ${own.id} updated`);
} catch (error) {
  const { isRefused, message } = /** @type {Error & { isRefused?: boolean }} */ (error);
  const why = isRefused === true && service !== undefined ? `: ${service.why}` : "";
  warn(`hearsay: no comment, ${message}${why}`);
}
