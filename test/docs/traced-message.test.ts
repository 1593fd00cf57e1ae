/** The memory map and the traced message of docs/contributing/engine.md have the values of a real trial. */
import { expect, it } from "vitest";
import * as CONTEXT from "../../assembly/runtime/layout/context.js";
import * as MESSAGE from "../../assembly/runtime/layout/message.js";
import { CHUNK_HEADER_BYTES, LIST_BYTES, LIST_FIRST } from "../../assembly/runtime/layout/wheel.js";
import { watchedBackend } from "../../src/kernels/backend/ts.js";
import { fieldBytes } from "../../src/shared/memory/layout.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { withPart } from "../../tools/docs/generated.ts";
import { scenarioOf } from "../trials.js";
import { expectGenerated } from "./generated.js";

const SEED = 7;

const scenario = await scenarioOf({
  protocol: "push",
  nodes: 4000,
  seed: SEED,
  network: { latency: "lognormal", latencyMs: 40, latencySigma: 0.6, lossRatio: 0.1 },
});
const settings = { ...scenario, workers: 1, observe: false };
const { plan, memory } = prepareTrial(settings);

function expectBlock(name: string, lines: readonly string[]): void {
  const text = ["```text", ...lines, "```"].join("\n");
  expectGenerated("docs/contributing/engine.md", (page) => withPart(page, `traced ${name}`, text));
}

it("the memory map has the addresses of the plan", () => {
  const row = (at: number | string, bytes: number | string, name: string, text: string): string =>
    `${String(at).padStart(7)} ${String(bytes).padStart(8)}  ${name.padEnd(12)} ${text}`;
  const fields = Object.values(plan.fields).filter((field) => fieldBytes(field) > 0);
  expectBlock("memory", [
    row("address", "bytes", "field", "content"),
    ...fields
      .sort((a, b) => a.at - b.at)
      .map((field) => row(field.at, fieldBytes(field), field.name, field.meaning)),
  ]);
});

/** The memory as a message is sent or taken. */
interface Moment {
  readonly m: number;
  readonly context: Uint32Array;
  readonly words: Uint32Array;
}

async function firstMessage(): Promise<{ sent: Moment; taken: Moment; lostBefore: number }> {
  const { backend, bundle } = await watchedBackend(memory);
  const seen: { sent?: Moment; taken?: Moment } = {};
  let lostBefore = 0;
  const momentOf = (c: number, m: number): Moment => {
    const words = new Uint32Array(memory.buffer, 0, plan.memoryBytes / 4).slice();
    return { m, words, context: words.subarray(c / 4) };
  };
  const ignore = (): void => undefined;
  bundle.listen({
    sent: (c, m) => void (seen.sent ??= momentOf(c, m)),
    taken: (c, m) => void (m === seen.sent?.m && (seen.taken ??= momentOf(c, m))),
    lost: () => void (lostBefore += Number(seen.sent === undefined)),
    gone: ignore,
    waiting: ignore,
  });
  try {
    runInline({ settings, plan, backend, memory }, SEED);
  } finally {
    bundle.listen(undefined);
  }
  return { sent: seen.sent!, taken: seen.taken!, lostBefore };
}

it("the traced message has the words of the trial's first message", async () => {
  const { sent, taken, lostBefore } = await firstMessage();
  const word = (name: keyof typeof CONTEXT, { context } = sent): number => context[CONTEXT[name]]!;
  const [to, from, info = 0, payload] = sent.words.subarray(sent.m / 4);
  const due = word("TICK", taken);
  const shard = word("SHARD", taken);
  const delay = (info & MESSAGE.INFO_DELAY) >>> MESSAGE.DELAY_SHIFT;
  const list = word("LISTS_AT") + ((due & word("NEAR_MASK")) * word("SHARDS") + shard) * LIST_BYTES;
  const chunk = sent.words[list / 4 + LIST_FIRST]!;
  // The page states these in words.
  expect([from, lostBefore, due]).toEqual([word("ORIGIN"), 0, word("TICK") + delay]);
  expect([chunk + CHUNK_HEADER_BYTES, info & MESSAGE.KIND_BYTE]).toEqual([
    sent.m,
    1 | MESSAGE.COPY,
  ]);
  expect([word("STAGING"), word("CHECKS_DEPARTURES"), word("CHECKS_ARRIVALS")]).toEqual([0, 0, 0]);
  const since = new Uint32Array(memory.buffer, plan.fields["since"]!.at)[to!];
  expectBlock("message", [
    `tick ${word("TICK")}, shard ${word("SHARD")}`,
    `  push/steps.ts         node ${from}, the origin, has its turn: node.gossip.rumor({ hops: ${payload} })`,
    `  messages/post.ts      postToPeers(c, ${from}, 1 | COPY, ${payload}, 0) chooses node ${to}`,
    `  network/delay.ts      a random word picks a quantile of the latency: ${delay} ticks`,
    `  network/carry.ts      counts a copy of ${word("COPY_BYTES")} bytes. Its random word is not below LOSS_BELOW, ${word("LOSS_BELOW")}`,
    "                        CHECKS_DEPARTURES is 0, so no rule of transport.ts is asked",
    `  messages/wheel.ts     node ${to} is in shard ${shard}, and the message is due at tick ${due}`,
    `                        its list is at LISTS_AT + ((${due} & ${word("NEAR_MASK")}) * ${word("SHARDS")} + ${shard}) * ${LIST_BYTES} = ${list}`,
    `                        the list is empty, and takes the chunk at ${chunk} from the pool`,
    `  messages/write.ts     writes four words at ${sent.m}:`,
    "",
    "                        MESSAGE_TO  MESSAGE_FROM  MESSAGE_INFO  MESSAGE_PAYLOAD",
    `                        ${String(to).padEnd(12)}${String(from).padEnd(14)}0x${info.toString(16).padStart(8, "0")}    ${payload}`,
    `                                                  delay ${delay}, COPY, kind 1`,
    "",
    `tick ${due}, shard ${shard}`,
    `  messages/mailbox.ts   opens the list at ${list}. CHECKS_ARRIVALS is 0, so no rule of arrival.ts is asked`,
    `  messages/loops.ts     hands the run of messages at ${taken.m} to the generated loop`,
    "  push/steps.ts         onRumor(node, m): node.inform(m.hops)",
    `  rumor/infection.ts    sets bit ${to} of informed, and since[${to}] = ${since}`,
  ]);
});
