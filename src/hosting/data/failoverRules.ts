import type { PostgresOptions } from '../service/index.ts';
import { commonBuildOf } from './commonBuild.ts';
import { bestHost, firstCopies, hasRoomFor } from './copyPlacement.ts';
import { type Database, noPeer, withPrimary } from './dataRecords.ts';
import { moveMsMax, primaryAbsentMs, primaryDownMs } from './limits.ts';
import { ifAllowed, type Situation, type Step } from './situation.ts';

/** Returns the record of a new database; undefined while no peer can run it. */
export function newDatabase(name: string, situation: Situation, options?: PostgresOptions): Database | undefined {
  const hosts = [...situation.hosts.values()].filter((host) => hasRoomFor(host, 0));
  const build = commonBuildOf(hosts, options);
  if (build === undefined) return undefined;

  const { major, architecture, able } = build;
  const primary = bestHost(able, [], situation)!;
  return {
    kind: 'database',
    name,
    id: situation.newId(),
    major,
    architecture,
    ...(options?.owner && { owner: options.owner }),
    term: 1,
    primary,
    copies: firstCopies(primary, able, situation),
    lineage: situation.newId(),
    origin: 'new',
    sync: noPeer,
    next: noPeer,
    isAlone: false,
    isMoving: false,
    isWaiting: false,
    preferred: noPeer,
    archiver: noPeer,
  };
}

/** The decision of a copy that is not the primary: only the named standby takes over (PG-2). */
export function decideAsStandby(database: Database, situation: Situation): Step<Database> | undefined {
  const { id, primary, sync, lineage } = database;
  const { self } = situation;
  const reason = failureOf(database, situation);
  if (reason === undefined || self.isLeaving) return undefined;

  const own = self.databases[id];
  const note = { change: 'lead', peer: self.peer, reason } as const;
  // There is no data yet that could be lost.
  if (database.origin === 'new' && !situation.hosts.has(primary))
    return ifAllowed({ record: { ...withPrimary(database, self.peer), lineage: situation.newId() }, note }, situation);
  if (sync === self.peer && own?.lineage === lineage && own.role === 'standby')
    return ifAllowed({ record: withPrimary(database, self.peer), note }, situation);
  if (sync !== noPeer || database.isWaiting || situation.hosts.has(primary)) return undefined;

  return ifAllowed(
    { record: { ...database, isWaiting: true }, note: { change: 'wait', peer: primary, reason } },
    situation,
  );
}

/** Returns why the primary counts as failed; undefined if it does not. */
function failureOf({ id, primary, isMoving }: Database, { hosts, hasLasted }: Situation): string | undefined {
  const state = hosts.get(primary)?.databases[id];
  const isDown = hasLasted('primary down', state?.role !== 'primary', isMoving ? moveMsMax : primaryDownMs);
  if (hasLasted('primary absent', !hosts.has(primary), primaryAbsentMs)) return `${primary} does not answer any more`;
  if (!isDown) return undefined;
  return `PostgreSQL on ${primary} ${state?.problem ? `failed: ${state.problem}` : 'does not answer'}`;
}
