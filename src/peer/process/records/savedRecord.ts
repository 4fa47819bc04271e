import {
  type App,
  operatorStop,
  restoredSource,
  type Source,
  stoppingStoresOf,
  storeStopOf,
  targetsOf,
  withRestoredClaims,
} from '../../../apps/hosting/index.ts';
import { textOfBytes } from '../../../foundation/base/index.ts';
import { type Decision, type PolicyRecord, textOfDecision } from '../../../management/autopilot/index.ts';
import type { SystemRecord } from '../../../management/backup/index.ts';
import { areLibraries } from '../../../redis/gateway/index.ts';
import { isSavedRecord, systemRecords } from '../../../store/records/index.ts';

const { policy, holds, decisions, decisionCount, apps, files, functions, peers, invitations, sources } = systemRecords;

/** The records of the system that a restore must respect. */
interface PresentSystem {
  readonly apps: readonly App[];
}

/** Checks a record of a backup, and merges it with the one of the system. */
interface RecordRule {
  readonly of: { matches(name: string): boolean };
  /** May throw for an invalid value. */
  readonly isValid: (value: unknown) => boolean;
  /** The JSON to store, from that of the system, if it has the record, and that of the backup. */
  readonly merged: (present: string | undefined, saved: string, system: PresentSystem) => string;
}

const replaced: RecordRule['merged'] = (_present, saved) => saved;

/** Other records are replaced without a check. */
const rules: readonly RecordRule[] = [
  { of: policy, isValid: isPolicy, merged: replaced },
  { of: holds, isValid: isListOfNames, merged: replaced },
  { of: sources, isValid: isSource, merged: (_present, saved) => JSON.stringify(restoredSource(JSON.parse(saved))) },
  { of: functions, isValid: areLibraries, merged: replaced },
  { of: decisions, isValid: isDecision, merged: (present, saved) => present ?? saved },
  // The next decision gets a number that neither system has used.
  { of: decisionCount, isValid: isCount, merged: (present = '0', saved) => String(Math.max(+present, +saved)) },
  {
    of: apps,
    isValid: isApp,
    merged: (_present, saved, system) => JSON.stringify(withRestoredClaims(stopped(JSON.parse(saved)), system.apps)),
  },
];

/** Backups of version 0.3.0 have the keys and invitations of their peers. Restoring them would undo expulsions. */
export function isOfPeers({ name }: Pick<SystemRecord, 'name'>): boolean {
  return peers.matches(name) || invitations.matches(name);
}

/** Whether a record is a part of the files of an application, and no JSON. */
export function isOfFiles({ name }: Pick<SystemRecord, 'name'>): boolean {
  return files.matches(name);
}

/** Whether a record says what runs on the peers. */
export function isOfApps({ name }: Pick<SystemRecord, 'name'>): boolean {
  return apps.matches(name) || files.matches(name) || sources.matches(name);
}

function ruleOf(name: string): Omit<RecordRule, 'of'> {
  return rules.find(({ of }) => of.matches(name)) ?? { isValid: () => true, merged: replaced };
}

/** The JSON to store for a record of a backup. `present`: that of the system, if it has the record. */
export function mergedJson({ name, value }: SystemRecord, present: string | undefined, system: PresentSystem): string {
  return ruleOf(name).merged(present, textOfBytes(value), system);
}

/** Why a record of a backup cannot be restored; undefined if it can. */
export function problemOf({ name, value }: SystemRecord): string | undefined {
  if (isOfFiles({ name }) || isOfPeers({ name })) return undefined;
  if (!isSavedRecord(name)) return `No backup has a record with the name ${name}.`;
  try {
    if (ruleOf(name).isValid(JSON.parse(textOfBytes(value)))) return undefined;
  } catch {
    // It is no JSON, or lacks something that its readers need.
  }
  return `The record ${name} is invalid in this version.`;
}

/** Its document is checked by its own parser. */
function isPolicy(value: unknown): boolean {
  return typeof (value as PolicyRecord).text === 'string';
}

function isApp(value: unknown): boolean {
  const { name, releases } = value as App;
  return typeof name === 'string' && Array.isArray(releases);
}

/**
 * A restored application runs when an operator starts it: the one that was saved may still run elsewhere. It keeps the
 * stop of an operator, and that of a store which was saved in the middle of its restore (OPS-10).
 */
function stopped(app: App): App {
  const rollout = app.live === 0 ? app.rollout : null;
  const saved = app.isStopped ? (app.stops ?? []) : [];
  const own = saved.find(({ owner }) => owner === operatorStop) ?? {
    owner: operatorStop,
    reason: 'it comes from a backup',
  };
  const stores = stoppingStoresOf(app).map(storeStopOf);

  return { ...app, isStopped: true, stops: [own, ...saved.filter(({ owner }) => stores.includes(owner))], rollout };
}

function isSource(value: unknown): boolean {
  const source = value as Source;
  return typeof source.url === 'string' && targetsOf(source).every(({ attempts }) => Array.isArray(attempts));
}

function isListOfNames(value: unknown): boolean {
  return Array.isArray(value) && value.every((name) => typeof name === 'string');
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

/** Otherwise the list of decisions could not be shown any more. */
function isDecision(value: unknown): boolean {
  const decision = value as Decision;
  return typeof decision.by === 'string' && textOfDecision(decision) !== '';
}
