import { setTimeout as pause } from 'node:timers/promises';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { WebhookHost } from '../runtime/index.ts';
import { wakePauseMs } from './limits.ts';
import { wake } from './sourceRecords.ts';

const { sources } = systemRecords;

/** Gives the ingress of this peer the secrets of webhooks, and passes those that arrive on to the manager. */
export class WebhookWakes implements WebhookHost {
  readonly #records: RecordStore;
  readonly #seal: SecretSeal;
  /** The applications with a write in progress. The value is true if another must follow. */
  readonly #waking = new Map<string, boolean>();

  constructor(records: RecordStore, seal: SecretSeal) {
    this.#records = records;
    this.#seal = seal;
  }

  async readSecrets(): ReturnType<WebhookHost['readSecrets']> {
    const all = await this.#records.list(sources);
    if (!all.ok) return undefined;

    const usable = [...all.value].filter(([, { webhookSecret }]) => this.#seal.canOpen(webhookSecret));
    return usable.map(([app, { webhookSecret }]) => [app, this.#seal.open(webhookSecret)]);
  }

  onWebhook(app: string): void {
    const isWaking = this.#waking.has(app);
    this.#waking.set(app, true);

    if (!isWaking) void this.#wake(app);
  }

  /** A write that fails is not repeated: the next poll finds the push. */
  async #wake(app: string): Promise<void> {
    while (this.#waking.get(app)) {
      this.#waking.set(app, false);

      await this.#records.transact(async (tx) => (await tx.get(sources.at(app))) && wake(tx, app));
      await pause(wakePauseMs, undefined, { ref: false });
    }

    this.#waking.delete(app);
  }
}
