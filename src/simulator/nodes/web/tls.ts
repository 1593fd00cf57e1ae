/**
 * A simulated node:tls with no encryption. Both ends exchange a greeting, which takes one round trip like a TLS 1.3
 * handshake, and then send plaintext. Keys and certificates are ignored.
 */
import { takeCallback } from "../dgram.js";
import { coded, refusal, refused } from "../errors.js";
import type { Callback } from "../loop.js";
import { Server as NetServer } from "../net/server.js";
import { optionsOf, Socket, type SocketOptions } from "../net/socket.js";

/** The delimiters around the server name and ALPN protocols. The blank line makes a plain HTTP server reply immediately. */
const GREETING = { start: "\x16TLS", end: "\r\n\r\n" } as const;
const IS_SERVER = Symbol("isServer");
const NO_CERTIFICATE = "a simulated connection has no keys and no certificates";

interface Options extends SocketOptions {
  readonly [IS_SERVER]?: boolean;
  readonly ALPNProtocols?: unknown;
  readonly ALPNCallback?: unknown;
  readonly servername?: string;
  readonly socket?: unknown;
}

const upgradeRefusal = (): Error =>
  refusal("TLS over an open socket", "use tls.connect with a port, and tls.createServer");

function protocolsOf({ ALPNProtocols, ALPNCallback }: Options): readonly string[] {
  const names = ALPNProtocols ?? [];
  if (ALPNCallback === undefined && Array.isArray(names)) return names.map(String);
  throw refusal("ALPN with a callback or a buffer", "set ALPNProtocols to an array of strings");
}

class TLSSocket extends Socket {
  encrypted = true;
  authorized = true;
  authorizationError = null;
  secureConnecting = true;
  alpnProtocol: string | false = false;
  servername: string | false;
  readonly #isServer: boolean;
  readonly #protocols: readonly string[];
  /** The part of the peer's greeting that has arrived so far. */
  #greeting = "";

  static {
    // Defer writes until the handshake completes.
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
    // Only a stream has `pipe`: the caller wrote `new TLSSocket(socket)`.
    if (options.socket || "pipe" in options) throw upgradeRefusal();
    super(options);
    const { servername = false } = options;
    this.#protocols = protocolsOf(options);
    this.#isServer = options[IS_SERVER] === true;
    this.servername = servername;
    if (!this.#isServer)
      this.on("connect", () => this.#greet([servername || "", ...this.#protocols]));
  }

  /** Sends a greeting. `names` is the server name, which is empty in the server's reply, then the ALPN protocols. */
  #greet(names: readonly string[]): void {
    const text = GREETING.start + names.map(encodeURIComponent).join(" ") + GREETING.end;
    super._write(Buffer.from(text), "binary", (error) => error && this.destroy(error));
  }

  /** The server takes the first of its own protocols that the client offers. */
  #finishHandshake([servername, ...offered]: readonly string[]): void {
    const agreed = this.#protocols.filter((name) => offered.includes(name)).slice(0, 1);
    const bothUseAlpn = offered.length > 0 && this.#protocols.length > 0;
    if (bothUseAlpn && agreed.length === 0)
      return void this.destroy(coded("ERR_SSL_NO_APPLICATION_PROTOCOL", "no application protocol"));
    this.alpnProtocol = agreed[0] ?? false;
    if (this.#isServer) {
      this.servername = servername || false;
      this.#greet(["", ...agreed]);
    }
    this.secureConnecting = false;
    this.emit("secure");
    if (!this.#isServer) this.emit("secureConnect");
  }

  /** Intercepts incoming bytes until the peer's greeting is complete. Any bytes after it are application data. */
  override push(bytes: Buffer | null): boolean {
    if (!this.secureConnecting) return super.push(bytes);
    const text = (this.#greeting += bytes?.toString("latin1") ?? "");
    const end = text.indexOf(GREETING.end);
    // The text so far may be shorter than the opening delimiter.
    const couldBeGreeting = GREETING.start.startsWith(text.slice(0, GREETING.start.length));
    if (bytes === null) {
      const message = "socket disconnected before secure TLS connection was established";
      this.destroy(coded("ECONNRESET", `Client network ${message}`));
    } else if (!couldBeGreeting)
      this.destroy(coded("ERR_SSL_WRONG_VERSION_NUMBER", "the peer does not speak TLS"));
    else if (end >= 0) {
      this.#greeting = "";
      this.#finishHandshake(
        text.slice(GREETING.start.length, end).split(" ").map(decodeURIComponent),
      );
      const bytesAfterGreeting = text.length - end - GREETING.end.length;
      if (bytesAfterGreeting > 0 && !this.destroyed)
        return super.push(bytes.subarray(-bytesAfterGreeting));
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
    [name]: refused(`TLSSocket.${name}`, NO_CERTIFICATE),
  });

class Server extends NetServer {
  constructor(...values: unknown[]) {
    const listener = takeCallback(values);
    super({ ...(values[0] as object), pauseOnConnect: false });
    if (listener !== undefined) this.on("secureConnection", listener);
    this.on("connection", (socket: Socket) => {
      if (!(socket instanceof TLSSocket)) throw upgradeRefusal();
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

/** Accepts (options) or (port, host, options), followed by an optional listener. */
function connect(...values: unknown[]): Socket {
  const listener = takeCallback(values);
  const extraOptions = values.slice(1).find((value) => typeof value === "object");
  const options = { ...optionsOf(values), ...extraOptions };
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
