import http from "node:http";
import express from "express";
import ShareDB from "sharedb";
import Client from "sharedb/lib/client/index.js";
import WebSocket, { WebSocketServer } from "ws";
import WebSocketJSONStream from "@teamwork/websocket-json-stream";
import ReconnectingWebSocket from "reconnecting-websocket";
import { edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id }) {
    if (id === 0) {
      const server = http.createServer(express()),
        backend = new ShareDB();
      new WebSocketServer({ server }).on("connection", (ws) =>
        backend.listen(new WebSocketJSONStream(ws)),
      );
      const doc = backend.connect().get("c", "d");
      doc.create({ n: 0 }, () => doc.subscribe());
      server.listen(8080);
      return () => doc.data?.n;
    }
    const doc = new Client.Connection(
      new ReconnectingWebSocket("ws://node-0:8080", [], { WebSocket, maxEnqueuedMessages: 0 }),
    ).get("c", "d");
    doc.subscribe(() => edits(() => doc.submitOp([{ p: ["n"], na: 1 }])));
    return () => doc.data?.n;
  },
  eventually: { "all have all": (v) => v.every((n) => n === 30) },
};
