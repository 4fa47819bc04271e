import { version } from '../../../httpApi/index.ts';
import type { Log } from '../../../world/index.ts';
import { reportMsMax } from '../limits.ts';
import type { PeerServices } from '../operations/operation.ts';
import { withTimeLimit } from '../timeLimit.ts';
import { type AlertState, readAlertState, writeAlertState } from './alertState.ts';
import { checksPerRecordRead } from './limits.ts';
import type { Notifier } from './notifier.ts';

/** Checks the system for problems and reports them to the webhook of the policy. Without a webhook it reads nothing. */
export class AlertController {
  readonly #peer: PeerServices;
  readonly #path: string;
  readonly #log: Log;
  readonly #stopping = new AbortController();
  #state: AlertState;
  #notifier: Notifier | undefined;
  #checks = 0;
  #isChecking = false;
  /** The last failure is logged once. */
  #failure = '';

  /** `path`: the file for its state. */
  constructor(peer: PeerServices, path: string, log: Log) {
    this.#peer = peer;
    this.#path = path;
    this.#log = log;
    this.#state = readAlertState(path);
  }

  stop(): void {
    this.#stopping.abort();
  }

  async reconcile(): Promise<void> {
    if (this.#isChecking) return;

    const values = this.#peer.policy.lastValues;
    if (values !== undefined && values.alertWebhook !== this.#state.webhook) {
      // A new webhook gets the current problems too.
      this.#save({ webhook: values.alertWebhook, firing: [] });
      this.#notifier = undefined;
    }

    if (this.#state.webhook === undefined) return;

    this.#isChecking = true;
    await this.#check(this.#state.webhook).catch((error: Error) => this.#onFailure(error.message));
    this.#isChecking = false;
  }

  async #check(webhook: string): Promise<void> {
    const isSender = await this.#isSender();
    if (!isSender && this.#state.firing.length === 0) {
      this.#notifier = undefined;
      return;
    }

    const [{ observeRecords, observeStatus }, { Notifier }] = await Promise.all([
      import('./conditions.ts'),
      import('./notifier.ts'),
    ]);

    this.#notifier ??= new Notifier(this.#state.firing, {
      signal: this.#stopping.signal,
      onChange: (firing) => {
        this.#failure = '';
        this.#save({ webhook, firing });
      },
      onFailure: (reason) => this.#onFailure(reason),
    });

    const status = await this.#peer.status.get();
    const delivery = { webhook, isSender, systemId: status.systemId, peer: status.self.name };
    await this.#notifier.update(observeStatus(status, this.#peer.policy.lastValues), delivery);
    if (this.#checks++ % checksPerRecordRead === 0)
      await this.#notifier.update(await observeRecords(this.#peer), delivery);
  }

  /**
   * The sender is the live peer with the lowest id, which needs no majority. Only peers of this version count, because
   * older ones may send no alerts.
   */
  async #isSender(): Promise<boolean> {
    const state = await withTimeLimit(this.#peer.root.state(), reportMsMax);
    if (state?.view === undefined) return false;
    const { self, peers } = state.withoutData.leaveOut(state.view);
    return !peers.some(
      (peer) => peer.status === 'alive' && peer.id < self && state.versions.of(peer).program === version,
    );
  }

  #save(state: AlertState): void {
    this.#state = state;
    writeAlertState(this.#path, state);
  }

  #onFailure(reason: string): void {
    if (reason !== this.#failure && !this.#stopping.signal.aborted)
      this.#log.note('warn', 'alerts', () => `An alert did not reach the webhook: ${reason}. It is sent again.`);
    this.#failure = reason;
  }
}
