import type { Alert } from '../../health/index.ts';
import { send } from './call.ts';
import type { CallFailure } from './callFailure.ts';
import type { Change, Origin, Receiver } from './receivers.ts';

/** Keeps one receiver informed. It sends the difference between the firing alerts and those that were accepted. */
export class Notifier {
  readonly url: string;
  /** Why changes are waiting; undefined if none has failed. */
  failure: CallFailure | undefined;
  readonly #receiver: Receiver;
  readonly #accepted: Map<string, Alert>;
  /** The ids of the changes that the receiver has refused. They go last, so that they hold back no others. */
  #refused = new Set<string>();
  #repeatedMs = Number.NEGATIVE_INFINITY;
  #pausedUntilMs = 0;
  #isSending = false;

  constructor(receiver: Receiver, url: string, accepted: readonly Alert[]) {
    this.#receiver = receiver;
    this.url = url;
    this.#accepted = new Map(accepted.map((alert) => [alert.id, alert]));
  }

  get accepted(): readonly Alert[] {
    return [...this.#accepted.values()];
  }

  get isIdle(): boolean {
    return this.#accepted.size === 0 && this.failure === undefined;
  }

  /** A failed call is repeated at the next update. */
  async update(firing: readonly Alert[], origin: Origin, stopping: AbortSignal): Promise<void> {
    const nowMs = performance.now();
    if (this.#isSending || nowMs < this.#pausedUntilMs) return;

    const isRepeating = nowMs - this.#repeatedMs > (this.#receiver.repeatMs ?? Number.POSITIVE_INFINITY);
    const changes = this.#changesTo(firing, isRepeating);

    this.#isSending = true;
    this.failure = changes.length === 0 ? undefined : await this.#send(changes, origin, stopping);
    this.#isSending = false;

    if (isRepeating && this.failure === undefined) this.#repeatedMs = nowMs;
    this.#pausedUntilMs = performance.now() + (this.failure?.retryAfterMs ?? 0);
  }

  #changesTo(firing: readonly Alert[], isRepeating: boolean): readonly Change[] {
    const firingIds = new Set(firing.map(({ id }) => id));
    const due = firing.filter(({ id }) => isRepeating || !this.#accepted.has(id));
    const ended = this.accepted.filter(({ id }) => !firingIds.has(id));
    const changes = [
      ...due.map((alert): Change => ({ ...alert, status: 'firing' })),
      ...ended.map((alert): Change => ({ ...alert, status: 'resolved' })),
    ];

    this.#refused = new Set(changes.map(({ id }) => id).filter((id) => this.#refused.has(id)));
    const others = changes.filter(({ id }) => !this.#refused.has(id));
    return others.length > 0 ? others : changes;
  }

  async #send(changes: readonly Change[], origin: Origin, stopping: AbortSignal): Promise<CallFailure | undefined> {
    let refusal: CallFailure | undefined;

    for (const message of this.#receiver.messagesOf(this.url, changes, origin)) {
      const outcome = await send(message, stopping);
      const failure = outcome?.isPartial ? undefined : outcome;
      if (failure !== undefined && !failure.isAboutBody) return failure;

      refusal ??= failure;
      for (const { status, ...alert } of message.changes) {
        if (failure !== undefined) this.#refused.add(alert.id);
        else if (status === 'firing') this.#accepted.set(alert.id, alert);
        else this.#accepted.delete(alert.id);
      }
    }

    return refusal;
  }
}
