import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { attempt } from '../../../base/index.ts';

/** An alert that the webhook has accepted. */
export interface FiringAlert {
  readonly id: string;
  readonly text: string;
  readonly since: string;
}

/** The part of the alerts that outlasts a restart. Without a majority the policy cannot be read, so it has the URL. */
export interface AlertState {
  readonly webhook: string | undefined;
  readonly firing: readonly FiringAlert[];
}

/** A missing or damaged file counts as empty. */
export function readAlertState(path: string): AlertState {
  const found = attempt(() => JSON.parse(readFileSync(path, 'utf8')) as Partial<AlertState> | null);
  const isAlert = (one: Partial<FiringAlert> | null): boolean =>
    [one?.id, one?.text, one?.since].every((field) => typeof field === 'string');
  return {
    webhook: typeof found?.webhook === 'string' ? found.webhook : undefined,
    firing: Array.isArray(found?.firing) ? found.firing.filter(isAlert) : [],
  };
}

/** Errors are ignored, because alerts matter most when a disk is full. */
export function writeAlertState(path: string, state: AlertState): void {
  attempt(() => {
    writeFileSync(`${path}.new`, JSON.stringify(state), { mode: 0o600 });
    renameSync(`${path}.new`, path);
  });
}
