import type { RowAnswer } from '../../../../../store/command/index.ts';
import { readAll } from '../../records.ts';
import type { CallableHost } from '../callableHost.ts';
import { memberKey, ringPrefix } from '../keys.ts';
import { leaseMs, leaseMsMax, longLeaseForMs, renewMs, tickMs } from '../limits.ts';
import { deleteOf, putOf } from '../storedValues.ts';
import { type Member, memberRecord, RingView } from './ringView.ts';

export interface DirectoryHost {
  /** Returns the content of the lease, or undefined if the instance needs none. */
  onRenewal(): Member | undefined;
  onView(): void;
}

/**
 * Renews the lease of an instance, and reads the rings. A lease only tells the others when to take over: the fence of
 * a range makes that safe.
 */
export class Directory {
  view = new RingView();
  /** The log time of the store, up to `leaseMsMax` ahead. Receipts expire by it, whatever the clock of a machine says. */
  logMs = 0;
  readonly #host: CallableHost;
  readonly #self: string;
  readonly #owner: DirectoryHost;
  #reading: 'no' | 'once' | 'again' = 'no';
  #readProblem: string | undefined;
  #renewalProblem: string | undefined;
  #isRenewing = false;
  #isClosed = false;
  #tickedMs: number;
  #renewedMs = Number.POSITIVE_INFINITY;
  #interruptedMs = Number.NEGATIVE_INFINITY;
  #longLease = { ms: leaseMs, untilMs: Number.NEGATIVE_INFINITY };
  #cancelTick: () => void;

  constructor(host: CallableHost, self: string, owner: DirectoryHost) {
    this.#host = host;
    this.#self = self;
    this.#owner = owner;
    this.#tickedMs = host.steadyMs();
    this.#cancelTick = host.after(0, () => this.#tick());
  }

  /** Why the store has refused the last renewal or read. */
  get problem(): string | undefined {
    return this.#renewalProblem ?? this.#readProblem;
  }

  /** Whether a missing lease means that its instance is gone. After an outage of the store, all need time to renew. */
  get isReliable(): boolean {
    const nowMs = this.#host.steadyMs();
    const isRenewed = this.view.members.has(this.#self) && nowMs - this.#renewedMs < leaseMs / 2;
    return isRenewed && nowMs - this.#interruptedMs > renewMs;
  }

  renew(): void {
    const member = this.#isClosed ? undefined : this.#owner.onRenewal();
    if (member === undefined || this.#isRenewing) return this.refresh();

    const lifetimeMs = this.#host.steadyMs() < this.#longLease.untilMs ? this.#longLease.ms : leaseMs;
    this.#isRenewing = true;
    this.#call(putOf(memberKey(this.#self), memberRecord, member, lifetimeMs), (answer, refusal) => {
      this.#isRenewing = false;
      this.#renewalProblem = answer === undefined ? (refusal?.reason ?? 'it does not answer') : undefined;
      if (answer !== undefined) this.#onRenewed();
      this.refresh();
    });
  }

  /** Reads the rings soon. */
  refresh(): void {
    if (this.#isClosed) return;
    if (this.#reading !== 'no') {
      this.#reading = 'again';
      return;
    }

    this.#reading = 'once';
    this.#call(readAll(ringPrefix), (answer, refusal) => {
      this.#readProblem = refusal?.reason;
      if (answer?.kind === 'rows' && !this.#isClosed) this.#onRows(answer.rows);
      this.#host.after(tickMs / 2, () => this.#endReading());
    });
  }

  /** Deletes the lease, so that others take over at once. */
  close(done: () => void): void {
    this.#isClosed = true;
    this.#cancelTick();
    this.#call(deleteOf(memberKey(this.#self)), () => done());
  }

  /** A burst of other commands must not cost the instance its lease. */
  readonly #call: CallableHost['call'] = (command, done) => this.#host.call(command, done, { isUrgent: true });

  #onRenewed(): void {
    const nowMs = this.#host.steadyMs();
    if (nowMs - this.#renewedMs > leaseMs / 2) this.#interruptedMs = nowMs;
    this.#renewedMs = nowMs;
  }

  #onRows(rows: readonly RowAnswer[]): void {
    this.logMs = rows.find(({ key }) => key === memberKey(this.#self))?.expiresAtMs ?? this.logMs;
    this.view = new RingView(rows);
    this.#owner.onView();
  }

  #endReading(): void {
    const isWanted = this.#reading === 'again';
    this.#reading = 'no';
    if (isWanted) this.refresh();
  }

  #tick(): void {
    const nowMs = this.#host.steadyMs();
    const neededMs = Math.min(leaseMsMax, 2 * (nowMs - this.#tickedMs));
    this.#tickedMs = nowMs;

    // Otherwise a handler that blocks its thread for longer than the lease could never commit, in any instance.
    const currentMs = nowMs < this.#longLease.untilMs ? this.#longLease.ms : 2 * leaseMs;
    if (neededMs > currentMs && this.#host.canBlock)
      this.#longLease = { ms: neededMs, untilMs: nowMs + longLeaseForMs };

    this.#cancelTick = this.#host.after(renewMs, () => this.#tick(), Infinity);
    this.renew();
  }
}
