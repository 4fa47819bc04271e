import { Worker } from 'node:worker_threads';
import type { FileBudget } from '../../../foundation/world/real/index.ts';
import { seatStopMsMax } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';
import type { EndReason } from '../core/startupStatus.ts';
import type { ThreadCommand, ThreadEvent, ThreadInit } from './threadMessages.ts';

/** Controls an additional peer of this process, which runs in its own thread. */
export class PeerThread {
  readonly name: string;
  /** Resolves when the peer serves clients. If it cannot start, only `ended` resolves. */
  readonly ready: Promise<void>;
  /**
   * Resolves when the peer ends by itself: it left, could not start, its disk failed, or its thread died. Never
   * resolves after `stop`.
   */
  readonly ended: Promise<EndReason>;
  readonly #worker: Worker;
  readonly #gone: Promise<void>;
  readonly #progress: (text: string) => void;
  #isReady = (): void => {};
  #isEnded = (_ended: EndReason): void => {};
  #hasNotLeft = (): void => {};
  #serves = false;
  #isStopping = false;
  #hasLeft = false;
  #leaving: Promise<'left' | 'not yet'> | undefined;

  constructor(workerData: ThreadInit, progress: (text: string) => void) {
    this.name = workerData.options.name;
    this.#progress = progress;
    this.ready = new Promise((resolve) => {
      this.#isReady = resolve;
    });

    this.ended = new Promise((resolve) => {
      this.#isEnded = resolve;
    });

    this.#worker = new Worker(new URL('../threadMain.js', import.meta.url), { workerData });
    this.#worker.on('message', (word: ThreadEvent) => this.#hear(word));
    this.#worker.on('error', (error: Error) =>
      this.#end({ kind: 'failed', reason: `its thread died: ${error.message}` }),
    );
    this.#gone = new Promise((resolve) => {
      this.#worker.once('exit', () => {
        this.#end({ kind: 'failed', reason: 'its thread ended' });
        resolve();
      });
    });
  }

  /** Makes the peer move its data to others and leave for good. Calls during that time get the same result. */
  leave(): Promise<'left' | 'not yet'> {
    if (this.#hasLeft) return Promise.resolve('left');
    if (this.#isStopping) return Promise.resolve('not yet');
    this.#leaving ??= this.#askToLeave().finally(() => {
      this.#leaving = undefined;
    });
    return this.#leaving;
  }

  /**
   * Stops the peer gracefully, or terminates its thread after a timeout. A peer that is still starting is terminated at
   * once.
   */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#hasNotLeft();
    if (this.#serves) this.#order({ kind: 'stop' });
    else await this.#worker.terminate();

    const insist = setTimeout(() => void this.#worker.terminate(), seatStopMsMax);
    await this.#gone;
    clearTimeout(insist);
  }

  setDrained(isDrained: boolean): void {
    this.#order({ kind: isDrained ? 'drain' : 'undoDrain' });
  }

  #askToLeave(): Promise<'left' | 'not yet'> {
    const late = new Promise<'not yet'>((resolve) => {
      this.#hasNotLeft = () => resolve('not yet');
    });
    this.#order({ kind: 'leave' });
    return Promise.race([late, this.ended.then(({ kind }) => (kind === 'left' ? kind : 'not yet'))]);
  }

  #order(order: ThreadCommand): void {
    this.#worker.postMessage(order);
  }

  #hear(word: ThreadEvent): void {
    switch (word.kind) {
      case 'progress':
        return this.#progress(word.text);
      case 'ready':
        this.#serves = true;
        this.#progress(`Peer thread ${this.name} is ready: ${placesOf(word)}`);
        return this.#isReady();
      case 'refused':
        return this.#end({ kind: 'failed', reason: word.reason });
      case 'notYetLeft':
        return this.#hasNotLeft();
      case 'ended':
        return this.#end(word.endReason);
    }
  }

  /** Only the first reason counts, because the thread exits shortly after it has sent its reason. */
  #end(endReason: EndReason): void {
    if (this.#isStopping) return;
    if (endReason.kind === 'left') this.#hasLeft = true;
    this.#isEnded(endReason);
  }
}

/** The addresses of a peer thread as text. */
function placesOf({ address, redis, http }: ThreadEvent & { readonly kind: 'ready' }): string {
  const places = [`peers ${address}`];
  if (redis !== '') places.push(`Redis ${redis}`);
  if (http !== '') places.push(`page http://${http}/`);
  return places.join(', ');
}

/** All additional peers of this process, each in its own thread. */
export class PeerThreads {
  /** Resolves when all serve clients. If one cannot start, `failed` resolves instead. */
  readonly ready: Promise<unknown>;
  /** Resolves with a sentence when one could not start or has failed. Leaving is not a failure. */
  readonly failed: Promise<string>;
  readonly #seats: readonly PeerThread[];

  constructor(plan: readonly CheckedOptions[], budget: FileBudget, progress: (text: string) => void) {
    this.#seats = plan.map((options) => new PeerThread({ options, budget }, progress));
    this.ready = Promise.all(this.#seats.map(({ ready }) => ready));
    this.failed = new Promise((resolve) => {
      for (const { name, ended } of this.#seats) {
        void ended.then((end) => {
          if (end.kind === 'left') progress(`Peer thread ${name} has left the system. You can delete its folder.`);
          else resolve(`Peer thread ${name} has failed, so the process stops: ${end.reason}`);
        });
      }
    });
  }

  /** Makes all leave at the same time, so that none of them takes over data of another. */
  async leave(): Promise<'left' | 'not yet'> {
    const outcomes = await Promise.all(this.#seats.map((seat) => seat.leave()));
    return outcomes.every((outcome) => outcome === 'left') ? 'left' : 'not yet';
  }

  setDrained(isDrained: boolean): void {
    for (const seat of this.#seats) seat.setDrained(isDrained);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#seats.map((seat) => seat.stop()));
  }
}
