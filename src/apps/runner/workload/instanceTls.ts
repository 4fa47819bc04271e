import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { handshakeMsMax, healthCheckMsMax } from './limits.ts';

/** The TLS of one start of a container that speaks only HTTPS at its port. Its health check finds that out. */
export class InstanceTls {
  readonly #serverName: string | undefined;
  #isOn = false;

  /** Some servers have a certificate only for their domain. */
  constructor(serverName?: string) {
    this.#serverName = serverName;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Tries a handshake on a new connection, and closes it. After a success `secure` uses TLS. */
  async detect(socket: Socket | undefined): Promise<void> {
    const secured = socket && (await this.#handshake(socket, healthCheckMsMax));

    secured?.destroy();
    this.#isOn ||= secured !== undefined;
  }

  /** Returns a connection for HTTP; undefined if the handshake fails. */
  async secure(socket: Socket | undefined): Promise<Socket | undefined> {
    return socket !== undefined && this.#isOn ? this.#handshake(socket, handshakeMsMax) : socket;
  }

  /** The certificate is not checked: it is mostly self-signed, and the connection does not leave the machine. */
  #handshake(socket: Socket, timeoutMs: number): Promise<Socket | undefined> {
    const name = this.#serverName !== undefined && { servername: this.#serverName };
    const secured = connectTls({ socket, ...name, rejectUnauthorized: false, ALPNProtocols: ['http/1.1'] });
    const timeout = setTimeout(() => secured.destroy(), timeoutMs);

    return new Promise<Socket | undefined>((resolve) => {
      secured.once('secureConnect', () => resolve(secured));
      secured.once('close', () => resolve(undefined));
      secured.on('error', () => secured.destroy());
    }).finally(() => clearTimeout(timeout));
  }
}
