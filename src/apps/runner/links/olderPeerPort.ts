import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { formatAddress } from '../../../foundation/base/index.ts';
import { ignoreErrors } from '../../../foundation/network/index.ts';
import { tcpOptions } from './listening.ts';

export interface OlderPeerPortHost {
  accept(tcp: Socket): void;
  /** The address has changed. */
  onChange(): void;
  onFault(error: Error): void;
}

/** The random port at which peers older than version 0.5.0 reach this runner. It is open only while such peers run. */
export class OlderPeerPort {
  readonly #hostName: string;
  readonly #host: OlderPeerPortHost;
  #server: Server | undefined;

  constructor(hostName: string, host: OlderPeerPortHost) {
    this.#hostName = hostName;
    this.#host = host;
  }

  /** The address for reports. Its port is 0 while it is closed: an empty address means that there is no runner. */
  get address(): string {
    const bound = this.#server?.address() as AddressInfo | null | undefined;
    return formatAddress({ host: this.#hostName, port: bound?.port ?? 0 });
  }

  open(): void {
    if (this.#server !== undefined) return;

    const server = createServer(tcpOptions, (tcp) => this.#host.accept(ignoreErrors(tcp)));
    server.on('error', (error) => this.#host.onFault(error));
    this.#server = server.listen(0, this.#hostName, () => this.#host.onChange());
  }

  /** Open connections stay. */
  close(): void {
    if (this.#server === undefined) return;

    this.#server.close();
    this.#server = undefined;
    this.#host.onChange();
  }
}
