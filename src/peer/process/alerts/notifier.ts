import type { AlertNotification } from '../../../httpApi/index.ts';
import type { FiringAlert } from './alertState.ts';
import type { AlertKind, Observation } from './conditions.ts';
import { alertTextMax, callsPerCheckMax, firingMax, webhookMsMax } from './limits.ts';

export interface NotifierHost {
  readonly signal: AbortSignal;
  onChange(firing: readonly FiringAlert[]): void;
  onFailure(reason: string): void;
}

export interface Delivery extends Pick<AlertNotification, 'systemId' | 'peer'> {
  readonly webhook: string;
  /** Whether this peer reports new problems. It always resolves those that it has reported. */
  readonly isSender: boolean;
}

/** These also occur for a moment during a failover, so they fire only if two observations in a row have them. */
const confirmedKinds: readonly AlertKind[] = ['majority', 'database'];

/** Calls the webhook when a problem begins or ends. A failed call is repeated with the next observation. */
export class Notifier {
  readonly #host: NotifierHost;
  readonly #firing: Map<string, FiringAlert>;
  /** When the current problems were first observed. */
  readonly #since = new Map<string, string>();

  constructor(firing: readonly FiringAlert[], host: NotifierHost) {
    this.#firing = new Map(firing.map((alert) => [alert.id, alert]));
    this.#host = host;
  }

  async update(observation: Observation, { webhook, isSender, ...origin }: Delivery): Promise<void> {
    const { begun, ended } = this.#compare(observation);
    const room = isSender ? Math.max(0, firingMax - this.#firing.size) : 0;
    const changes = [
      ...ended.map((alert) => ({ ...alert, status: 'resolved', text: `Resolved: ${alert.text}` }) as const),
      ...begun.slice(0, room).map((alert) => ({ ...alert, status: 'firing' }) as const),
    ];
    for (const { status, ...alert } of changes.slice(0, callsPerCheckMax)) {
      const problem = await this.#post(webhook, { ...alert, status, ...origin });
      if (this.#host.signal.aborted) return;
      if (problem !== undefined) return this.#host.onFailure(problem);
      if (status === 'firing') this.#firing.set(alert.id, alert);
      else this.#firing.delete(alert.id);
      this.#host.onChange([...this.#firing.values()]);
    }
  }

  #compare({ kinds, conditions }: Observation): { begun: FiringAlert[]; ended: FiringAlert[] } {
    const current = new Map(
      conditions.map((one) => [one.subject === '' ? one.kind : `${one.kind}/${one.subject}`, one]),
    );
    const isOver = (id: string): boolean => !current.has(id) && kinds.some((kind) => id.split('/')[0] === kind);
    for (const id of this.#since.keys()) if (isOver(id)) this.#since.delete(id);
    const begun: FiringAlert[] = [];
    for (const [id, { kind, text }] of current) {
      const isConfirmed = this.#since.has(id) || !confirmedKinds.includes(kind);
      const since = this.#since.get(id) ?? new Date().toISOString();
      this.#since.set(id, since);
      if (isConfirmed && !this.#firing.has(id)) begun.push({ id, text: text.slice(0, alertTextMax), since });
    }
    return { begun, ended: [...this.#firing.values()].filter(({ id }) => isOver(id)) };
  }

  /** Returns the reason of a failure. It never contains the URL, which is often a secret. */
  async #post(webhook: string, notification: AlertNotification): Promise<string | undefined> {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), webhookMsMax).unref();
    try {
      const response = await fetch(webhook, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(notification),
        redirect: 'manual',
        signal: AbortSignal.any([this.#host.signal, timeout.signal]),
      });
      await response.body?.cancel();
      return response.ok ? undefined : `it answered with status ${response.status}`;
    } catch (error) {
      if (timeout.signal.aborted) return `it did not answer within ${webhookMsMax / 1_000} s`;
      return `it cannot be reached (${((error as Error).cause as NodeJS.ErrnoException | undefined)?.code ?? 'no connection'})`;
    } finally {
      clearTimeout(timer);
    }
  }
}
