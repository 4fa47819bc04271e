import { assert } from '../../../foundation/base/index.ts';
import { copyOn, type Folder, noPeer, type Replicated, successorOf } from './dataRecords.ts';
import type { Situation } from './situation.ts';

/**
 * Checks a decision of this peer against the invariants of docs/internals/data-tier.md, before it is written.
 * `version`: that of `before`. That the copies really have the commits, no single peer can see: the scenario `postgres`
 * (simulator/data/postgresRun.ts) and test/databases/dataTier.e2e.test.ts check it.
 */
export function assertReplicatedStep(
  before: Replicated,
  after: Replicated,
  version: number,
  situation: Situation,
): void {
  const { self, hosts } = situation;
  const own = copyOn(self, before);

  if (after.primary !== before.primary || after.term !== before.term) {
    // A new lineage is a restored backup, or a database that has no data yet.
    const isSameHistory = after.lineage === before.lineage;
    const isSuccessor = after.primary === successorOf(before);
    assert(!isSameHistory || isSuccessor, 'PG-2: only the named standby replaces the primary, but for VOL-16');
    assert(after.term === before.term + 1, 'PG-1: each primary has a term of its own');
    assert(after.sync === noPeer && after.next === noPeer && !after.isAlone, 'PG-5: the commits of a new primary wait');
    return;
  }

  if (after.sync !== before.sync && after.sync !== noPeer) {
    const hasConfirmed = after.sync === before.next && own?.confirmed === version;
    assert(hasConfirmed, 'PG-3: a standby is named only after it has confirmed all earlier commits');
  }

  if (after.next !== before.next && after.next !== noPeer) {
    const standby = copyOn(hosts.get(after.next), before);
    assert(standby?.timeline === own?.timeline, 'PG-4: the next standby receives the timeline of the primary');
  }
}

/** The same for a folder. */
export function assertFolderStep(before: Folder, after: Folder, { self }: Situation): void {
  if (after.openFor !== before.openFor && after.openFor !== '') {
    const isOwnClaim = after.primary === self.peer && after.openFor === self.claims[before.name];
    assert(isOwnClaim, 'KEEP-1: a folder is opened only for the instance on its primary');
  }

  if (after.restore?.phase === 'installing' && before.restore?.phase !== 'installing') {
    const fetched = self.folders[before.id]?.fetched;
    const isVerified = fetched?.id === after.restore.id && fetched.problem === undefined;
    assert(isVerified && after.current.length === 0, 'KEEP-10: only verified files replace a folder');
  }

  // A new folder has no data yet.
  if (after.primary === before.primary || before.isNew) return;

  // Nothing has opened the folder since its restore has moved it.
  if (after.primary === before.restore?.movedFrom) return;

  assert(before.primary === self.peer, 'KEEP-3: no copy takes over by itself');

  const isSettled = self.folders[before.id]?.settled.includes(after.primary) === true;
  assert(isSettled && before.openFor === '', 'KEEP-2: a planned move goes only to a copy that has everything');
}
