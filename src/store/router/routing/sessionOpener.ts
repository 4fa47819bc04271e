import { assert } from '../../../foundation/base/index.ts';
import type { World } from '../../../foundation/world/index.ts';
import { type Command, sessionNameOf } from '../../command/index.ts';
import { openingMsMax, refusalMs, sessionRenewMs } from '../limits.ts';
import type { Pending } from '../pending.ts';
import type { Reply } from '../storePort.ts';
import type { Route } from './route.ts';

/** The services of the router that a session opener needs. */
interface SessionOpenerHost {
  /** Sends a write that needs no earlier one. */
  ask(route: Route, command: Command, timeoutMs: number, then: (reply: Reply) => void): void;
  enqueue(route: Route, pending: Pending): void;
}

/**
 * Opens the sessions of routes. No other write is sent before its session is open, or before the outcome of the opening
 * is known (TX-2).
 */
export class SessionOpener {
  readonly #world: World;
  readonly #host: SessionOpenerHost;

  constructor(world: World, host: SessionOpenerHost) {
    this.#world = world;
    this.#host = host;
  }

  /** True if the session is open; otherwise starts to open it. */
  isReady(route: Route): boolean {
    const now = this.#world.clock.monotonicMs();
    if (route.isOpen && route.writes.size === 0 && now - route.lastUsedMs > sessionRenewMs) {
      route.resetSession(this.nameFor(route.hint.cell));
    }

    route.lastUsedMs = now;
    if (!route.isOpen && !route.isOpening && now >= route.refusedUntilMs) this.#open(route);
    return route.isOpen;
  }

  nameFor(cell: string): string {
    return sessionNameOf(cell, this.#world.entropy.hex(16));
  }

  #open(route: Route): void {
    route.isOpening = true;
    const opening = { kind: 'openSession', openedMs: this.#world.clock.wallMs() + route.aheadMs } as const;
    this.#host.ask(route, opening, openingMsMax, (reply) => this.#opened(route, reply));
  }

  #opened(route: Route, reply: Reply): void {
    const waiting = route.unopened;
    route.unopened = [];
    route.isOpening = false;

    const answer = reply.kind === 'done' ? reply.answer : undefined;
    if (answer?.kind === 'integer') route.aheadMs = Number(answer.value) - this.#world.clock.wallMs();
    if (answer?.kind === 'error') route.refusedUntilMs = this.#world.clock.monotonicMs() + refusalMs;
    if (answer?.kind === 'ok') route.isOpen = true;
    else
      assert(
        route.resetSession(this.nameFor(route.hint.cell)).length === 0,
        'TX-2: a write was sent before its session',
      );

    for (const pending of waiting) this.#host.enqueue(route, pending);
  }
}
