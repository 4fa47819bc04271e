import { type Key, keyAfter, prefixRange, type Range } from '../../../../foundation/base/index.ts';
import { CallError } from './callError.ts';
import { type Address, labelOf, type RangeKeys, rangeOf, readPage } from './keys.ts';
import {
  absencesBeforeAlert,
  deliveriesMax,
  failuresBeforeAlert,
  laneMessagesMax,
  lanesMax,
  storeRetryMs,
  timeoutMsMax,
} from './limits.ts';
import { failed, type Outcome } from './messages.ts';
import type { Services } from './services.ts';
import { decoded, storedMessage } from './storedValues.ts';
import { pauseAfter } from './ticker.ts';

/** The stored messages from one component to another. */
interface Lane {
  readonly prefix: Key;
  readonly to: Address;
  /** An estimate of their number, and how many were committed since the last delivery began. */
  pending: number;
  added: number;
  failures: number;
}

/**
 * Asks the receivers of a range's messages to take them from the store. A receiver deletes a message in the commit of
 * its handler, so a request may be repeated (CALL-4).
 */
export class Outbox {
  readonly #services: Services;
  readonly #keys: RangeKeys;
  readonly #onProblem: (text: string) => void;
  readonly #lanes = new Map<Key, Lane>();
  readonly #ready = new Set<Lane>();
  #deliveries = 0;
  #isClosed = false;

  constructor(services: Services, keys: RangeKeys, onProblem: (text: string) => void) {
    this.#services = services;
    this.#keys = keys;
    this.#onProblem = onProblem;
    this.#load(prefixRange(keys.messages));
  }

  /** Throws if a lane can take no further message. */
  checkRoom(prefix: Key, to: Address): void {
    const lane = this.#lanes.get(prefix);
    if (lane === undefined ? this.#lanes.size < lanesMax : lane.pending < laneMessagesMax) return;

    const backlog = lane === undefined ? `messages to ${lanesMax} components` : `${laneMessagesMax} messages to it`;
    throw new CallError('overloaded', `Cannot send to ${labelOf(to)}: ${backlog} are undelivered. Try again later.`);
  }

  /** Notes a message that is committed. */
  add(prefix: Key, to: Address): void {
    const known = this.#lanes.get(prefix);
    const lane = known ?? { prefix, to, pending: 0, added: 0, failures: 0 };
    lane.pending++;
    lane.added++;
    if (known !== undefined) return;

    this.#lanes.set(prefix, lane);
    this.#offer(lane);
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Finds the messages that earlier owners have left. */
  #load(rest: Range): void {
    const { host } = this.#services;
    if (this.#isClosed) return;

    host.call(readPage(rest), (answer) => {
      if (answer?.kind !== 'rows') {
        host.after(storeRetryMs, () => this.#load(rest));
        return;
      }

      for (const { value } of answer.rows) {
        const message = decoded(storedMessage, value);
        if (message !== undefined) this.add(this.#keys.lane(message.from, message.to), message.to);
      }

      const last = answer.rows.at(-1);
      if (answer.more) this.#load(last === undefined ? rest : { from: keyAfter(last.key), to: rest.to });
    });
  }

  #offer(lane: Lane): void {
    this.#ready.add(lane);
    this.#deliverReady();
  }

  #deliverReady(): void {
    for (const lane of this.#ready) {
      if (this.#isClosed || this.#deliveries >= deliveriesMax) return;

      this.#ready.delete(lane);
      this.#deliver(lane);
    }
  }

  #deliver(lane: Lane): void {
    const { host, caller, directory } = this.#services;
    const { to, prefix } = lane;
    lane.added = 0;
    this.#deliveries++;

    const done = (outcome: Outcome): void =>
      host.soon(() => {
        this.#deliveries--;
        if (!this.#isClosed) this.#onOutcome(lane, outcome);
        this.#deliverReady();
      });

    // A request that waited for an owner would hold up the lanes to other types.
    if (directory.view.ownerOf(to.type, rangeOf(to.name)) === undefined)
      return done(failed('unavailable', 'No instance serves its type.'));

    caller.call({ to, action: 'deliver', method: '', args: prefix, timeoutMs: timeoutMsMax }, done);
  }

  #onOutcome(lane: Lane, outcome: Outcome): void {
    if (outcome.kind === 'delivered') {
      lane.pending = outcome.isEmpty ? lane.added : Math.max(1, lane.pending - outcome.count);
      if (outcome.count > 0) lane.failures = 0;
    }

    if (outcome.text !== undefined) this.#retryLater(lane, outcome);
    else if (lane.pending > 0) this.#ready.add(lane);
    else this.#lanes.delete(lane.prefix);
  }

  #retryLater(lane: Lane, outcome: Outcome): void {
    const isAbsent = outcome.kind === 'failed' && outcome.problem === 'unavailable';
    lane.failures++;
    if (lane.failures >= (isAbsent ? absencesBeforeAlert : failuresBeforeAlert))
      this.#onProblem(`messages to ${labelOf(lane.to)} wait. ${outcome.text}`);

    this.#services.host.after(pauseAfter(lane.failures), () => this.#offer(lane));
  }
}
