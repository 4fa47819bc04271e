import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { PathRates, type Protection, type Route } from '../../../hosting/index.ts';
import { refuseUpgrade } from '../../links/index.ts';
import type { Backend, Outcome } from '../backend.ts';
import type { RemoteBackend } from '../peerLinks.ts';
import type { RequestOutcomes } from '../requestOutcomes.ts';
import { isRemote, type Target } from '../targetChoice.ts';
import type { TrustedProxies } from '../trustedProxies.ts';
import { bodyStartOf } from './bodyStart.ts';
import { ConnectionGate } from './connectionGate.ts';
import { InstanceGate } from './instanceGate.ts';
import { Passage, type Send } from './passage.ts';
import { Refusals, retrySecondsOf, sendTooLarge } from './refusals.ts';
import { RelayGate } from './relayGate.ts';

/** A request with its service and its client. */
export interface GuardedRequest {
  readonly request: IncomingMessage;
  readonly route: Route;
  /** Undefined for another service of the application, which is never limited. */
  readonly client: string | undefined;
  /** It came from another ingress. */
  readonly isRelayed: boolean;
}

const unprotected: Protection = { mode: 'off', canGrow: false };

/**
 * The overload protection of an ingress. Rates and body sizes are checked where a request enters the system, and fair
 * shares on the peer of its instance.
 */
export class OverloadGuard {
  readonly refusals = new Refusals();
  readonly connections: ConnectionGate;
  readonly #outcomes: RequestOutcomes;
  readonly #gates = new WeakMap<Backend, InstanceGate>();
  readonly #relayGates = new WeakMap<RemoteBackend, RelayGate>();
  #rates = new Map<string, PathRates>();

  constructor(proxies: TrustedProxies, outcomes: RequestOutcomes) {
    this.connections = new ConnectionGate(proxies, this.refusals);
    this.#outcomes = outcomes;
  }

  follow(routes: readonly Route[]): void {
    this.connections.mode = (routes[0]?.protection ?? unprotected).mode;
    this.refusals.keepOnly(new Set(routes.map(({ app }) => app)));

    const before = this.#rates;
    this.#rates = new Map();
    for (const { app, service, rates } of routes) {
      if (rates === undefined) continue;

      const own = before.get(`${app} ${service}`) ?? new PathRates();
      own.follow(rates);
      this.#rates.set(`${app} ${service}`, own);
    }
  }

  /** Checks the limits that the service has set. Returns false if it has refused the request. */
  admit(guarded: GuardedRequest, response: ServerResponse): boolean {
    const { request, route, client } = guarded;
    const { app, service, bodyBytesMax: bytesMax } = route;

    if (client !== undefined && bytesMax !== undefined && Number(request.headers['content-length']) > bytesMax) {
      this.refusals.count({ app, service, client, reason: 'body', evidence: { bytesMax } });
      sendTooLarge(response, bytesMax);
      return false;
    }

    const waitMs = this.#takeRate(guarded);
    if (waitMs > 0) this.refusals.sendTooMany(response, 'rate', waitMs);
    return waitMs === 0;
  }

  admitUpgrade(guarded: GuardedRequest, socket: Duplex): boolean {
    const waitMs = this.#takeRate(guarded);
    if (waitMs > 0) refuseUpgrade(socket, '429 Too Many Requests', { 'Retry-After': retrySecondsOf(waitMs) });
    return waitMs === 0;
  }

  /** Resolves when enough of the body has arrived; undefined if there is nothing to wait for. */
  waitForBody(
    { request, route, client, isRelayed }: GuardedRequest,
    response: ServerResponse,
  ): Promise<void> | undefined {
    const bytes = Number(request.headers['content-length'] ?? 0);
    const mustWait = bytes > 0 && client !== undefined && !isRelayed && route.protection?.mode === 'act';
    return mustWait ? bodyStartOf(response, bytes) : undefined;
  }

  /** Calls `send` when it is the turn of the request, or refuses it. */
  pass({ route, client }: GuardedRequest, response: ServerResponse, target: Target, send: Send): Promise<Outcome> {
    if (client === undefined) return send();

    const { protection = unprotected } = route;
    const passage = new Passage(client, route, response, this.refusals);
    if (isRemote(target))
      return protection.mode === 'act' ? this.#relayGateOf(target).pass(passage, send) : send(passage);

    const gate = this.#gateOf(target);
    gate.follow(protection);
    return protection.mode === 'off' ? send(passage) : gate.pass(passage, send);
  }

  /** Returns how long the client must wait; 0 if the request is within the rates. */
  #takeRate({ request, route, client, isRelayed }: GuardedRequest): number {
    const { app, service, rates } = route;
    if (rates === undefined || client === undefined || isRelayed) return 0;

    const { method = '', url = '' } = request;
    const exceeded = this.#rates.get(`${app} ${service}`)?.take(client, method, url, performance.now());
    if (exceeded === undefined) return 0;

    const { requests, periodMs } = exceeded.limit;
    this.refusals.count({ app, service, client, reason: 'rate', evidence: { requests, periodMs } });
    return exceeded.waitMs;
  }

  #gateOf(backend: Backend): InstanceGate {
    if (!this.#gates.has(backend)) this.#gates.set(backend, new InstanceGate(backend, this.refusals, this.#outcomes));
    return this.#gates.get(backend)!;
  }

  #relayGateOf(target: RemoteBackend): RelayGate {
    if (!this.#relayGates.has(target))
      this.#relayGates.set(target, new RelayGate(target.tracker, this.refusals, this.#outcomes));
    return this.#relayGates.get(target)!;
  }
}
