import type { AlertNotification } from '../../../httpApi/index.ts';
import type { FiringAlert } from './alertState.ts';
import type { AlertKind, Observation } from './conditions.ts';
import { alertTextMax, callsPerCheckMax, firingMax, refusalTextMax, webhookMsMax } from './limits.ts';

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

/** Statuses with which a receiver refuses one message, and may accept the next. */
const bodyStatuses: readonly number[] = [400, 413, 422];

interface Failure {
  /** It never contains the URL, which is often a secret. */
  readonly reason: string;
  readonly isAboutBody?: boolean;
}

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
      if (problem !== undefined) {
        this.#host.onFailure(problem.reason);
        // One message that the receiver refuses must not hold back the others.
        if (problem.isAboutBody) continue;
        return;
      }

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

  async #post(webhook: string, notification: AlertNotification): Promise<Failure | undefined> {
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
      const reason = `it answered with status ${response.status}`;
      if (bodyStatuses.includes(response.status))
        return { reason: reason + (await explanationIn(response, webhook)), isAboutBody: true };

      await response.body?.cancel();
      return response.ok ? undefined : { reason };
    } catch (error) {
      if (timeout.signal.aborted) return { reason: `it did not answer within ${webhookMsMax / 1_000} s` };
      const code = ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code;
      return { reason: `it cannot be reached (${code ?? 'no connection'})` };
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Returns the start of a response in parentheses, without the words that also occur in the path or query of the URL. */
async function explanationIn({ body }: Response, webhook: string): Promise<string> {
  const reader = body?.getReader();
  const start = (await reader?.read())?.value?.subarray(0, refusalTextMax);
  await reader?.cancel();

  const { pathname, search } = new URL(webhook);
  const text = new TextDecoder()
    .decode(start)
    .replace(/\w{4,}/g, (word) => ((pathname + search).includes(word) ? '…' : word))
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return text === '' ? '' : ` (${text})`;
}
