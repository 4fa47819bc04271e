import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { splitAddress } from '../../../foundation/base/index.ts';
import { TokenBucket } from '../../stream/index.ts';
import { stunPerSecond, stunTotalPerSecond } from '../limits.ts';
import { NetworkLimit, networkOf } from './addresses.ts';
import { attributesOfRequest, bindingResponse, errorResponse } from './stunMessage.ts';

/** Answers STUN binding requests. Senders can be forged, so the rate of responses is limited. */
export class StunServer {
  readonly #networks = new NetworkLimit(stunPerSecond);
  readonly #total = new TokenBucket();
  #address = '';
  #socket: Socket | undefined;
  isListening = false;

  /** Listens for UDP at `host:port`; an empty address closes the port. A port in use is tried again at the next call. */
  follow(address: string): void {
    if (address === this.#address) return;

    this.#close();
    this.#address = address;
    if (address === '') return;

    const { host, port } = splitAddress(address);
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    this.#socket = socket;
    socket.on('message', (datagram, sender) => this.#answer(socket, datagram, sender));
    socket.on('error', () => this.#socket === socket && this.#close());
    socket.bind(port, host, () => void (this.isListening = this.#socket === socket));
  }

  #answer(socket: Socket, datagram: Buffer, { address, port }: RemoteInfo): void {
    const nowMs = performance.now();
    const attributes = attributesOfRequest(datagram);
    if (port === 0 || attributes === undefined || !this.#networks.take(networkOf(address), nowMs)) return;
    if (!this.#total.take(nowMs, 1, stunTotalPerSecond, stunTotalPerSecond)) return;

    const response = errorResponse(datagram, attributes) ?? bindingResponse(datagram, address, port);
    // The client repeats a request whose response is lost.
    socket.send(response, port, address, () => undefined);
  }

  #close(): void {
    this.#socket?.close();
    this.#socket = undefined;
    this.#address = '';
    this.isListening = false;
  }
}
