import type { CallableHost } from './callableHost.ts';
import type { Exchange } from './exchange.ts';
import { labelOf, rangeOf } from './keys.ts';
import {
  openBytesMax,
  openCallsMax,
  redirectMsMax,
  resendBytesPerMs,
  resendMs,
  resendMsMax,
  tickMs,
  waitMsMax,
} from './limits.ts';
import { failed, type Outcome, type Probe, type Request, type Response } from './messages.ts';
import type { Directory } from './placement/directory.ts';
import { ticker } from './ticker.ts';

export interface Call extends Pick<Request, 'to' | 'action' | 'method' | 'args'> {
  /** The time limit of its handler. */
  readonly timeoutMs: number;
  /** Set if a handler makes the call. `isRepeated`: that handler may have run before. */
  readonly nested?: { readonly id: string; readonly isRepeated: boolean };
}

interface OpenCall {
  readonly call: Call;
  readonly tag: number;
  readonly slot: number;
  readonly range: number;
  readonly beganMs: number;
  readonly done: (outcome: Outcome) => void;
  /** The copies that were sent, and are not known to have ended without effect. */
  copies: number;
  /** The copies that were sent to the present owner. */
  attempts: number;
  sentTo: string | undefined;
  resendAtMs: number;
  /** Why it was last turned away. */
  refusal: string | undefined;
}

/** Sends each call to the owner of its name, and repeats it until its outcome is certain (CALL-2). */
export class Caller {
  readonly #host: CallableHost;
  readonly #directory: Directory;
  readonly #exchange: Exchange;
  readonly #open = new Map<number, OpenCall>();
  /** Slots are reused, so a component keeps no more receipts than there were calls at once. */
  readonly #freeSlots: number[] = [];
  readonly #startTicking: () => void;
  #lastTag = 0;
  #floor = 1;
  #openBytes = 0;

  constructor(host: CallableHost, directory: Directory, exchange: Exchange) {
    this.#host = host;
    this.#directory = directory;
    this.#exchange = exchange;
    this.#startTicking = ticker(host, () => this.resendDue());
  }

  /** Whether a program waits for a call. Deliveries do not count, because the next owner repeats them. */
  get isAwaited(): boolean {
    return [...this.#open.values()].some(({ call }) => call.action !== 'deliver');
  }

  /** Returns the tag of the call. `done` may be called at once. */
  call(call: Call, done: (outcome: Outcome) => void): number {
    const tag = ++this.#lastTag;
    if (this.#open.size >= openCallsMax || this.#openBytes + call.args.length > openBytesMax) {
      const limits = `${openCallsMax} unanswered calls, or ${openBytesMax} bytes of them`;
      done(failed('overloaded', `Cannot call ${labelOf(call.to)}: this instance has ${limits}. Make fewer at once.`));
      return tag;
    }

    const beganMs = this.#host.steadyMs();
    const open: OpenCall = {
      call,
      tag,
      slot: this.#freeSlots.pop() ?? this.#open.size,
      range: rangeOf(call.to.name),
      beganMs,
      done,
      copies: 0,
      attempts: 0,
      sentTo: undefined,
      resendAtMs: beganMs,
      refusal: undefined,
    };
    this.#open.set(tag, open);
    this.#openBytes += call.args.length;

    this.#startTicking();
    this.#send(open, beganMs);
    return tag;
  }

  onResponse({ tag, outcome, isFinal, copies }: Response): void {
    const open = this.#open.get(tag);
    if (open === undefined) return;

    // An outcome without a receipt counts only if no other copy can still take effect.
    open.copies -= copies;
    if (isFinal || (open.copies === 0 && outcome.kind !== 'redirected')) return this.#finish(open, outcome);

    if (outcome.kind === 'redirected' || outcome.kind === 'failed') open.refusal = outcome.text;
    open.resendAtMs = this.#host.steadyMs() + Math.min(redirectMsMax, tickMs * (open.attempts - 1));
    this.#directory.refresh();
  }

  /** Sends a probe after a call, if that is still open. */
  probe(tag: number, { id, path }: Pick<Probe, 'id' | 'path'>): void {
    const open = this.#open.get(tag);
    if (open?.sentTo !== undefined)
      this.#exchange.send(open.sentTo, { kind: 'probe', id, tag, to: open.call.to, path });
  }

  /** Repeats the calls that are overdue or have a new owner. Returns whether any is open. */
  resendDue(): boolean {
    const nowMs = this.#host.steadyMs();
    const isDenied = this.#exchange.channel.failure?.kind === 'denied';

    for (const open of [...this.#open.values()]) {
      const limitMs = waitMsMax + (open.copies > 0 ? open.call.timeoutMs : 0);
      const hasMoved = open.sentTo !== this.#directory.view.ownerOf(open.call.to.type, open.range);

      if (isDenied) this.#giveUp(open, this.#obstacleOf(open), 'invalid');
      else if (nowMs - open.beganMs > limitMs) this.#giveUp(open, this.#obstacleOf(open));
      else if (hasMoved || nowMs >= open.resendAtMs) this.#send(open, nowMs);
    }

    return this.#open.size > 0;
  }

  close(): void {
    for (const open of this.#open.values()) this.#giveUp(open, 'The application was closed.');
  }

  #send(open: OpenCall, nowMs: number): void {
    const { tag, slot, call } = open;
    const { to, action, method, args, nested } = call;
    const owner = this.#directory.view.ownerOf(to.type, open.range);
    if (owner === undefined || !this.#exchange.channel.isOpen || !this.#open.has(tag)) return;

    const isRepeated = open.copies > 0 || nested?.isRepeated === true;
    const pauseMs = Math.min(resendMsMax, resendMs * 2 ** open.copies);
    open.resendAtMs = nowMs + pauseMs + this.#openBytes / resendBytesPerMs;
    open.attempts = open.sentTo === owner ? open.attempts + 1 : 1;
    open.sentTo = owner;
    open.copies++;

    while (!this.#open.has(this.#floor)) this.#floor++;
    const floor = this.#floor;
    const nestedId = nested?.id;
    this.#exchange.send(owner, { kind: 'request', tag, floor, slot, to, action, method, args, nestedId, isRepeated });
  }

  #obstacleOf({ call, range, refusal }: OpenCall): string {
    const problem = this.#directory.problem ?? this.#exchange.channel.failure?.reason;
    if (problem !== undefined) return `The store fails: ${problem}.`;

    const isServed = this.#directory.view.ownerOf(call.to.type, range) !== undefined;
    return isServed ? (refusal ?? 'Its instance does not respond.') : 'No instance has called app.serve for its type.';
  }

  #giveUp(open: OpenCall, reason: string, kind: 'unavailable' | 'invalid' = 'unavailable'): void {
    const subject = `The call of ${labelOf(open.call.to)}`;

    if (open.copies === 0) this.#finish(open, failed(kind, `${subject} was not executed. ${reason}`));
    else this.#finish(open, failed('unknown', `${subject} may or may not take effect. ${reason}`));
  }

  #finish({ tag, slot, call, done }: OpenCall, outcome: Outcome): void {
    if (!this.#open.delete(tag)) return;

    this.#freeSlots.push(slot);
    this.#openBytes -= call.args.length;
    done(outcome);
  }
}
