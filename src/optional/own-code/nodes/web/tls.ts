/**
 * A simulated node:tls with no encryption. Both ends exchange a greeting, which takes one round trip like a TLS 1.3
 * handshake, and then send plaintext. Keys and certificates are ignored.
 *
 * The client's greeting holds the server name and the application protocols (ALPN) that it offers. The server's holds
 * an empty name and the protocol that it has chosen. The fields are URI-encoded and separated by spaces:
 *
 *     client:  "\x16TLS" + "example.org h2 http%2F1.1" + "\r\n\r\n"
 *     server:  "\x16TLS" + " h2" + "\r\n\r\n"
 */
import { takeCallback } from "../dgram.js";
import { coded, refusal, refused } from "../errors.js";
import type { Callback } from "../loop.js";
import { Server as NetServer } from "../net/server.js";
import { optionsOf, Socket, type SocketOptions } from "../net/socket.js";

/** The delimiters of a greeting. The blank line makes a plain HTTP server reply immediately. */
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

/** A refusal is the error for an API that is not simulated. This one is for adding TLS to an existing socket. */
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
    if (!this.#isServer) this.on("connect", () => this.#greet(servername || "", this.#protocols));
  }

  #greet(servername: string, protocols: readonly string[]): void {
    const fields = [servername, ...protocols].map(encodeURIComponent);
    const text = GREETING.start + fields.join(" ") + GREETING.end;
    super._write(Buffer.from(text), "binary", (error) => error && this.destroy(error));
  }

  /**
   * Handles the peer's greeting. Each end takes the first of its own protocols that the peer offers.
   * @param greeting the text between the delimiters
   */
  #finishHandshake(greeting: string): void {
    const [servername, ...offered] = greeting.split(" ").map(decodeURIComponent);
    const agreed = this.#protocols.find((name) => offered.includes(name));
    const bothUseAlpn = offered.length > 0 && this.#protocols.length > 0;
    if (bothUseAlpn && agreed === undefined)
      return void this.destroy(coded("ERR_SSL_NO_APPLICATION_PROTOCOL", "no application protocol"));
    this.alpnProtocol = agreed ?? false;
    if (this.#isServer) {
      this.servername = servername || false;
      this.#greet("", agreed === undefined ? [] : [agreed]);
    }
    this.secureConnecting = false;
    this.emit("secure");
    if (!this.#isServer) this.emit("secureConnect");
  }

  /** Intercepts incoming bytes until the peer's greeting is complete. Any bytes after it are application data. */
  override push(bytes: Buffer | null): boolean {
    if (!this.secureConnecting) return super.push(bytes);
    if (bytes === null) {
      const message = "socket disconnected before secure TLS connection was established";
      this.destroy(coded("ECONNRESET", `Client network ${message}`));
      return true;
    }
    this.#greeting += bytes.toString("latin1");
    const text = this.#greeting;
    // The text so far may be shorter than the opening delimiter.
    const couldBeGreeting = GREETING.start.startsWith(text.slice(0, GREETING.start.length));
    if (!couldBeGreeting) {
      this.destroy(coded("ERR_SSL_WRONG_VERSION_NUMBER", "the peer does not speak TLS"));
      return true;
    }
    const end = text.indexOf(GREETING.end);
    if (end < 0) return true;
    this.#greeting = "";
    this.#finishHandshake(text.slice(GREETING.start.length, end));
    const bytesAfterGreeting = text.length - end - GREETING.end.length;
    if (bytesAfterGreeting > 0 && !this.destroyed)
      return super.push(bytes.subarray(-bytesAfterGreeting));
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

/** These methods throw a refusal when they are called. */
const REFUSED_METHODS = [
  "getPeerCertificate",
  "getPeerX509Certificate",
  "getCertificate",
  "getCipher",
  "exportKeyingMaterial",
  "getFinished",
  "getPeerFinished",
  "renegotiate",
];
for (const name of REFUSED_METHODS)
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
        socket.off("error", failed);
        this.emit("secureConnection", socket);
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
