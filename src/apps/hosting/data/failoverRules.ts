import type { PostgresOptions } from '../service/index.ts';
import { commonBuildOf } from './commonBuild.ts';
import { bestHost, firstCopies, hasRoomFor } from './copyPlacement.ts';
import {
  copyOn,
  type Database,
  type DataSet,
  noPeer,
  type Replicated,
  type SynchronousSet,
  withPrimary,
} from './dataRecords.ts';
import { moveMsMax, primaryAbsentMs, primaryDownMs } from './limits.ts';
import { ifAllowed, type Situation, type Step } from './situation.ts';

/** Returns the record of a new database; undefined while no peer can run it. */
export function newDatabase(name: string, situation: Situation, options?: PostgresOptions): Database | undefined {
  const hosts = [...situation.hosts.values()].filter((host) => hasRoomFor(host, 0));
  const build = commonBuildOf(hosts, options);
  if (build === undefined) return undefined;

  const { major, architecture, able } = build;
  const owner = options?.owner && { owner: options.owner };
  const primary = bestHost(able, [], situation)!;
  const set = { name, id: situation.newId(), term: 1, primary, copies: firstCopies(primary, able, situation) };

  return {
    kind: 'database',
    ...withNewLineage(set, situation.newId()),
    major,
    architecture,
    ...owner,
    ...(options?.imageArchitecture !== undefined && { hasImage: true }),
    archiver: noPeer,
  };
}

/** Returns the shared fields of a database or a volume that has no content yet. */
export function withNewLineage({ name, id, term, primary, copies }: DataSet, lineage: string): SynchronousSet {
  return {
    name,
    id,
    term,
    primary,
    copies,
    lineage,
    origin: 'new',
    sync: noPeer,
    next: noPeer,
    isAlone: false,
    isMoving: false,
    isWaiting: false,
    preferred: noPeer,
  };
}

/** The decision of a copy that is not the primary: only the named standby takes over (PG-2). */
export function decideAsStandby(set: Replicated, situation: Situation): Step<Replicated> | undefined {
  const { primary, sync, lineage } = set;
  const { self } = situation;
  const reason = failureOf(set, situation);
  if (reason === undefined || self.isLeaving) return undefined;

  const own = copyOn(self, set);
  const note = { change: 'lead', peer: self.peer, reason } as const;
  // There is no data yet that could be lost.
  if (set.origin === 'new' && !situation.hosts.has(primary))
    return ifAllowed({ record: { ...withPrimary(set, self.peer), lineage: situation.newId() }, note }, situation);
  if (sync === self.peer && own?.lineage === lineage && own.role === 'standby')
    return ifAllowed({ record: withPrimary(set, self.peer), note }, situation);
  if (sync !== noPeer || set.isWaiting || situation.hosts.has(primary)) return undefined;

  return ifAllowed({ record: { ...set, isWaiting: true }, note: { change: 'wait', peer: primary, reason } }, situation);
}

/** Returns why the primary counts as failed; undefined if it does not. */
function failureOf(set: Replicated, { hosts, hasLasted }: Situation): string | undefined {
  const { primary, isMoving } = set;
  const state = copyOn(hosts.get(primary), set);
  const mayBeStopping = isMoving && state?.role !== 'failed';
  // PG-23: a transfer that stalls ends by itself.
  const isAtWork = state?.role === 'primary' || (isMoving && hosts.get(primary)?.databases[set.id]?.isSending === true);
  const isDown = hasLasted('primary down', !isAtWork, mayBeStopping ? moveMsMax : primaryDownMs);
  if (hasLasted('primary absent', !hosts.has(primary), primaryAbsentMs)) return `${primary} does not answer any more`;
  if (!isDown) return undefined;

  const server = set.kind === 'database' ? 'PostgreSQL' : 'the volume';
  return `${server} on ${primary} ${state?.problem ? `failed: ${state.problem}` : 'does not answer'}`;
}
