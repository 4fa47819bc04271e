import { readFileSync } from 'node:fs';
import { attempt } from '../../../foundation/base/index.ts';
import { publishFile } from '../../../foundation/disk/index.ts';
import { type Alert, rowOf } from '../../health/index.ts';

/** By the name of a receiver: its URL, because the policy needs a majority, and the alerts that it has accepted. */
export type AlertState = ReadonlyMap<string, { readonly url: string; readonly accepted: readonly Alert[] }>;

/**
 * The part of the alerts that outlasts a restart. The file has the fields `webhook` and `firing` of version 0.4.0, and
 * the same two for each further receiver in `others`.
 */
export class AlertStateFile {
  readonly #path: string;
  #written: string | undefined;
  #isWriting = false;

  constructor(path: string) {
    this.#path = path;
  }

  /** A missing or damaged file counts as empty. */
  read(): AlertState {
    const found = fieldsOf(attempt(() => JSON.parse(readFileSync(this.#path, 'utf8'))));
    const entries = Object.entries({ ...fieldsOf(found['others']), webhook: found }).flatMap(([name, stored]) => {
      const { webhook: url, firing } = fieldsOf(stored);
      const accepted = Array.isArray(firing) ? firing.flatMap((one) => alertIn(one) ?? []) : [];
      return typeof url === 'string' && URL.canParse(url) ? [[name, { url, accepted }] as const] : [];
    });

    const state = new Map(entries);
    this.#written = textOf(state);
    return state;
  }

  /** Alerts matter most when a disk is full or hangs, so a failed write is only repeated at the next call. */
  async write(state: AlertState): Promise<void> {
    const text = textOf(state);
    if (text === this.#written || this.#isWriting) return;

    this.#isWriting = true;
    this.#written = await publishFile(this.#path, text, 0o600).then(
      () => text,
      () => undefined,
    );
    this.#isWriting = false;
  }
}

function textOf(state: AlertState): string {
  const entries = [...state].map(([name, { url, accepted }]) => {
    const firing = accepted.map(({ id, cause, text, sinceMs }) => ({
      id,
      cause,
      text,
      since: new Date(sinceMs).toISOString(),
    }));
    return [name, { webhook: url, firing }] as const;
  });

  const { webhook, ...others } = Object.fromEntries(entries);
  return JSON.stringify({ ...webhook, others });
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' ? { ...value } : {};
}

function alertIn(stored: unknown): Alert | undefined {
  const { id, text, cause = text, since } = fieldsOf(stored);
  const sinceMs = Date.parse(String(since));
  if (typeof id !== 'string' || typeof text !== 'string' || Number.isNaN(sinceMs)) return undefined;

  return { id, text, cause: String(cause), severity: rowOf({ id })?.severity ?? 'warning', sinceMs };
}
