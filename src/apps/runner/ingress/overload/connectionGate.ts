import { existsSync, readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { ConnectionShares, type Protection } from '../../../hosting/index.ts';
import { isOver } from '../response.ts';
import type { TrustedProxies } from '../trustedProxies.ts';
import { clientNameOf } from './clientName.ts';
import { ConnectionQueue } from './connectionQueue.ts';
import { descriptorsDefault, scarceDescriptorPart } from './limits.ts';
import type { Refusals } from './refusals.ts';

const limitsFile = '/proc/self/limits';

/** Keeps one client from taking all file descriptors of the ingress, and from delaying the new connections of others. */
export class ConnectionGate {
  mode: Protection['mode'] = 'off';
  readonly #proxies: TrustedProxies;
  readonly #refusals: Refusals;
  readonly #shares: ConnectionShares;
  readonly #queue = new ConnectionQueue();

  constructor(proxies: TrustedProxies, refusals: Refusals, descriptors = descriptorLimit()) {
    this.#proxies = proxies;
    this.#refusals = refusals;
    this.#shares = new ConnectionShares(scarceDescriptorPart * descriptors);
  }

  /** Calls `serve` for a new connection now or soon, unless its client has too many. */
  onConnection(socket: Socket, serve: () => void): void {
    const address = socket.remoteAddress ?? '';
    const client = clientNameOf(address);
    const isHeavy = this.#isHeavy(address);
    if (isHeavy && this.#shares.mustRefuse(client)) this.#refuse(client, socket);

    this.#shares.add(client);
    socket.once('close', () => this.#shares.remove(client));
    this.#queue.onAccepted();

    if (socket.destroyed) return;
    if (isHeavy && this.mode === 'act') this.#queue.defer(() => socket.destroyed || serve());
    else serve();
  }

  /** Calls `serve` for a request now, or after the connections that wait to be accepted. */
  onRequest(response: ServerResponse, serve: () => void): void {
    if (this.mode !== 'act' || !this.#queue.isBusy) return serve();

    // The first request has already waited with its connection.
    const { socket } = response.req;
    const mustWait = this.#isHeavy(socket.remoteAddress ?? '') && socket.bytesWritten > 0;

    if (mustWait) this.#queue.defer(() => isOver(response) || serve());
    else serve();
  }

  /** A trusted proxy has the connections of many clients. */
  #isHeavy(address: string): boolean {
    return this.#shares.mustYield(clientNameOf(address)) && !this.#proxies.isTrusted(address);
  }

  #refuse(client: string, socket: Socket): void {
    const evidence = { connections: this.#shares.countOf(client) };
    const refusal = { app: '', service: '', client, reason: 'connections', evidence } as const;
    if (this.mode === 'advise') this.#refusals.advise(refusal);
    if (this.mode !== 'act') return;

    this.#refusals.count(refusal);
    socket.destroy();
  }
}

function descriptorLimit(): number {
  const limits = existsSync(limitsFile) ? readFileSync(limitsFile, 'utf8') : '';
  return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? descriptorsDefault);
}
