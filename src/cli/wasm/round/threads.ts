/** Threads that work the same in Node, Bun and browsers. A thread answers each request with one reply. */

/** Undefined in a browser. An import would not load there. */
const nodeThreads = (globalThis.process as NodeJS.Process | undefined)?.getBuiltinModule?.(
  "node:worker_threads",
);

/** An error loses its message between some engines' threads, so it is sent as text. */
type Envelope<Reply> = { readonly reply: Reply } | { readonly error: string };

/**
 * Starts a thread, which lives as long as the process.
 * @param url a module that calls `answerRequests`
 * @returns a function that sends a request. Call it again only after it has settled.
 */
export function startThread<Request, Reply>(url: URL): (request: Request) => Promise<Reply> {
  let settle: ((envelope: Envelope<Reply>) => void) | undefined;
  // A thread may die before its first request.
  const death = Promise.withResolvers<Envelope<Reply>>();
  const die = ({ message = "a thread did not start" }): void => death.resolve({ error: message });
  let post: (request: Request) => void;
  if (nodeThreads === undefined) {
    const worker = new Worker(url, { type: "module" });
    worker.onmessage = ({ data }: MessageEvent<Envelope<Reply>>) => settle?.(data);
    worker.onerror = (event) => {
      event.preventDefault();
      die(event);
    };
    post = (request) => worker.postMessage(request);
  } else {
    const worker = new nodeThreads.Worker(url);
    worker.on("message", (envelope: Envelope<Reply>) => settle?.(envelope)).on("error", die);
    post = (request) => worker.postMessage(request);
  }
  return async (request) => {
    const answered = new Promise<Envelope<Reply>>((resolve) => (settle = resolve));
    post(request);
    const envelope = await Promise.race([answered, death.promise]);
    if ("error" in envelope) throw new Error(envelope.error);
    return envelope.reply;
  };
}

/** The thread's side of `startThread`. */
export function answerRequests<Request, Reply>(answer: (request: Request) => Promise<Reply>): void {
  const port = nodeThreads?.parentPort;
  const send = (envelope: Envelope<Reply>): void =>
    port ? port.postMessage(envelope) : self.postMessage(envelope);
  const onRequest = (request: Request): void =>
    void answer(request).then(
      (reply) => send({ reply }),
      ({ message }: Error) => send({ error: message }),
    );
  if (port) port.on("message", onRequest);
  else self.onmessage = ({ data }: MessageEvent<Request>) => onRequest(data);
}
