import { setTimeout as pause } from 'node:timers/promises';
import { failure, type Result } from '../../../foundation/base/index.ts';
import {
  crashedSuccessorIn,
  type Obstacle,
  obstaclesTo,
  remainingOn,
  type SystemSnapshot,
} from '../../maintenance/index.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { DrainLock } from './drainLock.ts';
import { busyPollMs, drainedSteadyMs, drainMsMax, obstacleMsMax } from './limits.ts';

export interface DrainHost {
  readonly name: string;
  readonly lock: DrainLock;
  observe(): Promise<Result<SystemSnapshot, string>>;
  /** The commands of operators that run on this peer. */
  commands(): readonly { readonly app: string }[];
  /** Makes all parts of the peer hand over their work, or accept work again. */
  setDrained(isDrained: boolean): void;
}

/** `refused`: nothing has moved. `undone`: the hand-over has failed, and the peer accepts work again. */
export type DrainOutcome =
  { readonly kind: 'drained' } | { readonly kind: 'refused' | 'undone'; readonly reason: string };

/** Hands the work of this peer to others. It keeps its copies and votes. Nothing is stored, so a restart undoes it. */
export class Drain {
  /** The reason why the current attempt has not ended. */
  progress: string | undefined;
  readonly #host: DrainHost;
  #attempt: { readonly outcome: Promise<DrainOutcome>; readonly cancel: AbortController } | undefined;
  /** Runs while the peer is drained, because it may get new replicas. */
  #reminder: NodeJS.Timeout | undefined;

  constructor(host: DrainHost) {
    this.#host = host;
  }

  /** Also true during the hand-over. */
  get isDrained(): boolean {
    return this.#reminder !== undefined;
  }

  /**
   * Drains the peer, or checks again that a drained one can be switched off. Concurrent calls share one attempt. If an
   * obstacle of an `accepted` kind exists, nothing moves: the stop of the peer then hands over as much as it can.
   */
  run(accepted: readonly Obstacle['kind'][] = []): Promise<DrainOutcome> {
    if (this.#attempt !== undefined) return this.#attempt.outcome;

    const clearProgress = (): void => {
      this.progress = undefined;
    };
    const cancel = new AbortController();
    const attempt = { outcome: this.#try(accepted, cancel.signal).finally(clearProgress), cancel };
    this.#attempt = attempt;

    // A client that polls may be between two requests when the attempt ends.
    const forget = (): void => {
      if (this.#attempt === attempt) this.#attempt = undefined;
    };
    attempt.outcome.then(() => setTimeout(forget, busyPollMs).unref(), forget);

    return attempt.outcome;
  }

  /** Like `run`, but undefined after `limitMs`. Once a client has got the outcome, the next call checks again. */
  async poll(limitMs: number): Promise<DrainOutcome | undefined> {
    const running = this.run();
    const outcome = await withTimeLimit(running, limitMs);
    if (outcome !== undefined && this.#attempt?.outcome === running) this.#attempt = undefined;

    return outcome;
  }

  async undo(): Promise<void> {
    this.#attempt?.cancel.abort();
    await this.#attempt?.outcome;

    await this.#acceptWork();
    this.#attempt = undefined;
  }

  /** The lock outlasts the peer, until the others have noticed its absence. */
  stop(): void {
    this.#attempt?.cancel.abort();
    clearInterval(this.#reminder);
    this.#host.lock.letExpire();
  }

  async #try(accepted: readonly Obstacle['kind'][], signal: AbortSignal): Promise<DrainOutcome> {
    const { name, lock, setDrained } = this.#host;

    const before = await this.#untilSpared(accepted, signal);
    if (signal.aborted) return cancelled;
    if (!before.ok) {
      if (!this.isDrained) await lock.release();
      return { kind: 'refused', reason: before.error };
    }
    if (obstaclesTo(name, before.value).length > 0) return { kind: 'drained' };

    setDrained(true);
    this.#reminder ??= setInterval(() => setDrained(true), busyPollMs).unref();

    const outcome = await this.#untilHandedOver(before.value, signal);
    if (signal.aborted) return cancelled;
    if (outcome.kind === 'undone') await this.#acceptWork();
    return outcome;
  }

  async #untilSpared(
    accepted: readonly Obstacle['kind'][],
    signal: AbortSignal,
  ): Promise<Result<SystemSnapshot, string>> {
    const beganMs = performance.now();

    for (;;) {
      const system = await this.#observe();
      const all = system.ok ? obstaclesTo(this.#host.name, system.value) : [];
      const obstacles = all.filter(({ kind }) => !accepted.includes(kind));

      const lasting = obstacles.find(({ kind }) => kind === 'lasting');
      if (lasting !== undefined) return failure(lasting.text);

      const command = accepted.includes('passing') ? undefined : this.#commandText;
      this.progress = system.ok ? (obstacles[0]?.text ?? command) : system.error;
      if (this.progress === undefined) return system;

      const patienceMs = this.progress === command ? drainMsMax : obstacleMsMax;
      if (signal.aborted || performance.now() - beganMs > patienceMs) return failure(this.progress);

      await pause(busyPollMs);
    }
  }

  async #untilHandedOver(before: SystemSnapshot, signal: AbortSignal): Promise<DrainOutcome> {
    const { name } = this.#host;
    const endMs = performance.now() + drainMsMax;
    let idleSinceMs: number | undefined;

    while (!signal.aborted) {
      const now = await this.#observe();
      const crashed = now.ok ? crashedSuccessorIn(name, before, now.value) : undefined;
      if (crashed !== undefined) return { kind: 'undone', reason: crashed };

      this.progress = now.ok ? (pendingIn(name, before, now.value) ?? this.#commandText) : now.error;
      const nowMs = performance.now();
      if (this.progress !== undefined && nowMs > endMs)
        return { kind: 'undone', reason: `after ${drainMsMax / 60_000} minutes, ${this.progress}` };

      idleSinceMs = this.progress === undefined ? (idleSinceMs ?? nowMs) : undefined;
      if (idleSinceMs !== undefined && nowMs - idleSinceMs >= drainedSteadyMs) return { kind: 'drained' };

      await pause(busyPollMs);
    }

    return cancelled;
  }

  /** A hand-over would take the folder of such a command away, and the stop of the peer would end it. */
  get #commandText(): string | undefined {
    const [command] = this.#host.commands();

    return command && `a command of ${command.app} still runs on ${this.#host.name}`;
  }

  /** The lock comes first: without it, another peer could be drained after the observation. */
  async #observe(): Promise<Result<SystemSnapshot, string>> {
    const locked = await this.#host.lock.acquire();
    return locked.ok ? this.#host.observe() : locked;
  }

  async #acceptWork(): Promise<void> {
    if (this.isDrained) this.#host.setDrained(false);
    clearInterval(this.#reminder);
    this.#reminder = undefined;

    await this.#host.lock.release();
  }
}

const cancelled: DrainOutcome = { kind: 'undone', reason: 'the drain was cancelled' };

function pendingIn(peer: string, before: SystemSnapshot, now: SystemSnapshot): string | undefined {
  const [remaining] = remainingOn(peer, before, now);
  return remaining ?? obstaclesTo(peer, now)[0]?.text;
}
