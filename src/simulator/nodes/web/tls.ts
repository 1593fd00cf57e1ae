/**
 * node:tls without TLS. Both ends exchange a greeting, which takes the round trip of a TLS 1.3 handshake, and then send
 * plain bytes. Nothing is encrypted or verified, so keys and certificates are not read.
 */
import { takeCallback } from "../dgram.js";
import { coded, refusal, refused } from "../errors.js";
import type { Callback } from "../loop.js";
import { Server as NetServer } from "../net/server.js";
import { optionsOf, Socket, type SocketOptions } from "../net/socket.js";

/** It ends with an empty line, so that a server of plain HTTP answers at once. */
const GREETING = Buffer.from("\x16TLS\r\n\r\n");
const IS_SERVER = Symbol("isServer");
const NO_CERTIFICATE = "a simulated connection has no keys and no certificates";

interface Options extends SocketOptions {
  readonly [IS_SERVER]?: boolean;
  readonly ALPNProtocols?: unknown;
  readonly servername?: string;
  readonly socket?: unknown;
}

const overSocket = (): Error =>
  refusal("TLS over an open socket", "use tls.connect with a port, and tls.createServer");

class TLSSocket extends Socket {
  encrypted = true;
  authorized = true;
  authorizationError = null;
  secureConnecting = true;
  alpnProtocol: string | false;
  servername: string | false;
  readonly #isServer: boolean;
  #greetedBytes = 0;

  static {
    // What is written during the handshake waits for its end.
    for (const name of ["_write", "_writev", "_final"] as const) {
      const plain = Reflect.get(Socket.prototype, name) as Callback | null;
      if (plain === null) continue;
      this.prototype[name] = function (this: TLSSocket, ...values: unknown[]): void {
        if (this.secureConnecting) this.once("secure", () => plain.apply(this, values));
        else plain.apply(this, values);
      };
    }
  }

  constructor(options: Options = {}) {
    if (options.socket || "pipe" in options) throw overSocket();
    super(options);
    const { ALPNProtocols: offered, servername = false } = options;
    this.#isServer = options[IS_SERVER] === true;
    this.servername = servername;
    this.alpnProtocol = Array.isArray(offered) && offered.includes("http/1.1") && "http/1.1";
    if (!this.#isServer) this.on("connect", () => this.#greet());
  }

  #greet(): void {
    super._write(GREETING, "binary", (error) => error && this.destroy(error));
  }

  override push(bytes: Buffer | null): boolean {
    if (!this.secureConnecting) return super.push(bytes);
    const part = bytes?.subarray(0, GREETING.length - this.#greetedBytes);
    if (part === undefined) {
      const message = "socket disconnected before secure TLS connection was established";
      this.destroy(coded("ECONNRESET", `Client network ${message}`));
    } else if (GREETING.indexOf(part, this.#greetedBytes) !== this.#greetedBytes)
      this.destroy(coded("ERR_SSL_WRONG_VERSION_NUMBER", "the peer does not speak TLS"));
    else if ((this.#greetedBytes += part.length) === GREETING.length) {
      if (this.#isServer) this.#greet();
      this.secureConnecting = false;
      this.emit("secure");
      if (!this.#isServer) this.emit("secureConnect");
      if (bytes!.length > part.length) return super.push(bytes!.subarray(part.length));
    }
    return true;
  }

  getProtocol(): string {
    return "TLSv1.3";
  }

  isSessionReused(): boolean {
    return false;
  }

  getSession(): undefined {}
}

for (const name of "getPeerCertificate getPeerX509Certificate getCertificate getCipher exportKeyingMaterial getFinished getPeerFinished renegotiate".split(
  " ",
))
  Object.assign(TLSSocket.prototype, {
    [name]: refused(`${name} of a TLS socket`, NO_CERTIFICATE),
  });

class Server extends NetServer {
  constructor(...values: unknown[]) {
    const listener = takeCallback(values);
    super({ ...(values[0] as object), pauseOnConnect: false });
    if (listener !== undefined) this.on("secureConnection", listener);
    this.on("connection", (socket: Socket) => {
      if (!(socket instanceof TLSSocket)) throw overSocket();
      const failed = (error: Error) => this.emit("tlsClientError", error, socket);
      socket.on("error", failed).once("secure", () => {
        this.emit("secureConnection", socket.off("error", failed));
      });
    });
  }

  protected override newSocket(options: SocketOptions): Socket {
    return new TLSSocket({ ...options, [IS_SERVER]: true });
  }

  setSecureContext(): void {}
  addContext(): void {}
}

/** It takes (options), or (port, host, options), each with a listener. */
function connect(...values: unknown[]): Socket {
  const listener = takeCallback(values);
  const more = values.slice(1).find((value) => typeof value === "object");
  const options = { ...optionsOf(values), ...more };
  const socket = new TLSSocket(options);
  if (options.timeout) socket.setTimeout(options.timeout);
  if (listener !== undefined) socket.once("secureConnect", listener);
  return socket.connect(options);
}

export const tls = {
  TLSSocket,
  Server,
  connect,
  createServer: (...values: unknown[]) => new Server(...values),
  createSecureContext: () => ({ context: {} }),
  checkServerIdentity: () => undefined,
  rootCertificates: [],
};
