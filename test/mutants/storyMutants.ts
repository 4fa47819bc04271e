import { backupMutants } from './backupMutants.ts';
import { clientMutants } from './clientMutants.ts';
import { folderMutants } from './dataMutants.ts';
import { maintenanceMutants } from './maintenanceMutants.ts';
import { networkMutants } from './networkMutants.ts';
import { overloadMutants } from './overloadMutants.ts';
import { pubsubMutants } from './pubsubMutants.ts';
import { quarantineMutants } from './quarantineMutants.ts';
import { resourceMutants } from './resourceMutants.ts';
import { videoMutants } from './videoMutants.ts';
import type { Mutation } from './workshop.ts';

/** A way in which the state of a cell could be wrong, and the tests that notice it without a seed of the simulator. */
export interface StoryMutant extends Mutation {
  /** The defect that it introduces. */
  readonly about: string;
  /** The file that holds the tests, from `src/`. */
  readonly story: string;
}

export const storyMutants: readonly StoryMutant[] = [
  ...videoMutants,
  ...clientMutants,
  ...maintenanceMutants,
  ...pubsubMutants,
  ...quarantineMutants,
  ...folderMutants,
  ...backupMutants,
  ...networkMutants,
  ...overloadMutants,
  ...resourceMutants,
  {
    name: 'serve before caught up',
    about: 'A new leader answers reads before what it took over is applied (CELL-8).',
    file: 'cell/requests/requestHandler.ts',
    find: 'return isLeading && stopSign === undefined && this.#state.applied.index >= adoptedEnd;',
    replace: 'return isLeading && stopSign === undefined && adoptedEnd >= 0;',
    story: 'simulator/newLeader.test.ts',
  },
  {
    name: 'a follower behind the read index answers',
    about: 'A follower answers gets although it has not applied the index of the leader (CELL-26).',
    file: 'cell/requests/requestHandler.ts',
    find: 'this.#state.applied.index === index',
    replace: 'this.#state.applied.index <= index',
    story: 'simulator/readIndex.test.ts',
  },
  {
    name: 'expire by local clock',
    about: 'A leader says that a value expired because its own clock says so; the next one still sees it.',
    file: 'state/stateData.ts',
    find: 'if (item.expiresAtMs <= this.#readerMs) this.needsTime = true;',
    replace: 'if (item.expiresAtMs <= this.#readerMs) return false;',
    story: 'state/state.test.ts',
  },
  {
    name: 'a move that never reserves',
    about: 'A command over several cells only repeats its attempt, so steady writers hold it up (TX-31).',
    file: 'router/transactions/coordinator.ts',
    find: 'this.#contention.reserved.reserve(keys, beginAgain);',
    replace: 'beginAgain();',
    story: 'router/transactions/coordinator.test.ts',
  },
  {
    name: 'a claim that a restart forgets',
    about: 'Blocked clients are missing in checkpoints, so a restarted member executes what the others delay (TX-26).',
    file: 'state/state.ts',
    find: 'this.#data.waiters.freeze(waiterPrefix(this.#cell), rows);',
    replace: 'this.#data.waiters.freeze(waiterPrefix(this.#cell), []);',
    story: 'state/collections/waiters.test.ts',
  },
  {
    name: 'a removed range that stays in the engine',
    about: 'A checkpoint leaves the rows of a large collection that was removed (TX-17).',
    file: 'state/storage/table.ts',
    find: 'of frozen.clearedRanges.entries()) clear.push',
    replace: "of frozen.clearedRanges.entries('', '')) clear.push",
    story: 'state/collections/elements.test.ts',
  },
  {
    name: 'what was removed counts on',
    about: 'The head of a collection says more elements than there are (TX-17).',
    file: 'state/collections/collection.ts',
    find: '    this.#count--;',
    replace: '    void this.#count;',
    story: 'state/collectionModel.test.ts',
  },
  {
    name: 'a name with two rows',
    about: 'A long name from before feature level 6 is not found, and is added again (COL-1).',
    file: 'state/collections/collection.ts',
    find: 'name.length < elementKeyBytesMax',
    replace: 'name.length > elementKeyBytesMax',
    story: 'state/collections/namedRows.test.ts',
  },
  {
    name: 'long members ordered by their digest',
    about: 'Members with the same score and beginning are not compared by their whole names (COL-2).',
    file: 'state/sortedSets/rankIndex.ts',
    find: 'this.#sortKeyOf(key) < bound',
    replace: 'key < bound',
    story: 'state/sortedSets/sortedSet.test.ts',
  },
  {
    name: 'order rows that the conversion has passed',
    about: 'A sorted set from a vote before the raise never gets its rank index (COL-4).',
    file: 'state/stateData.ts',
    find: "if (kind === 'sortedSet') this.#checkConverted",
    replace: "if (kind === 'list') this.#checkConverted",
    story: 'state/sortedSets/conversion.test.ts',
  },
  {
    name: 'a split between a collection and its home',
    about: 'The rows of a renamed collection stay in the other cell (COL-5).',
    file: 'state/state.ts',
    find: 'separateAt(upper.from)',
    replace: 'separateAt(lowestKey)',
    story: 'state/collections/homes.test.ts',
  },
  {
    name: 'an eviction that drops changes',
    about: 'A resident collection leaves memory before its changes are in the table (COL-6).',
    file: 'state/storage/elementTable.ts',
    find: `    this.#flush(home, resident);
    this.#count(resident, -1);
    this.#residents.delete(home);`,
    replace: `    this.#count(resident, -1);
    this.#residents.delete(home);`,
    story: 'state/storage/elementTable.test.ts',
  },
  {
    name: 'elements without a head',
    about: 'A key that is deleted leaves the elements of its collection behind (TX-17).',
    file: 'state/stateData.ts',
    find: `    if (!old.isPlain && hasElements) this.elements.clearOf(key);
    this.#drop(key, old);`,
    replace: '    this.#drop(key, old);',
    story: 'state/collectionModel.test.ts',
  },
  {
    name: 'what a start replaced is seen in part',
    about: 'A collection that was replaced while a peer started leaves its elements behind (CELL-23).',
    file: 'state/stateData.ts',
    find: `    if (!old.isPlain) this.elements.clearOf(key);
  }`,
    replace: '  }',
    story: 'state/storage/deferredLookups.test.ts',
  },
  {
    name: 'a merge forgets sessions',
    about: 'Nobody can be told any more what became of an operation of the cell above (CELL-19, TX-1).',
    file: 'state/storage/mergeStates.ts',
    find: 'for (const row of upper.sessions.rows(sessionPrefix(cell))) taken.push(row);',
    replace: '',
    story: 'state/storage/mergeStates.test.ts',
  },
  {
    name: 'a merge forgets the intentions of the sealed cell',
    about:
      'What the cell above has voted for is not locked any more, and never happens (TX-16). One seed of transfers in a hundred sees it.',
    file: 'state/transactions/mergeTransactions.ts',
    find: 'const known = [...lower.data.intents.records, ...upper.data.intents.records];',
    replace: 'const known = [...lower.data.intents.records];',
    story: 'state/storage/mergeStates.test.ts',
  },
  {
    name: 'a merge undoes a vote and bars nothing',
    about: 'Where the two are parted again, what was undone can be voted for, and half of it happens (TX-16).',
    file: 'state/transactions/mergeTransactions.ts',
    find: '  return barOf(record.name, record.sinceMs);',
    replace: '  return barOf({ ...record.name, participants: [] }, record.sinceMs);',
    story: 'state/storage/mergeStates.test.ts',
  },
  {
    name: 'a merge keeps the version floor of the absorber',
    about: 'What is written behind a merge may have the version of what was there before (TX-5).',
    file: 'state/storage/checkpointMeta.ts',
    find: '    version: Math.max(lower.version, upper.version),',
    replace: '    version: lower.version,',
    story: 'state/storage/mergeStates.test.ts',
  },
  {
    name: 'what a member lacks counts as old enough',
    about: 'A member that was given an older state vouches for it by what it had applied before (TX-18).',
    file: 'cell/consensus/staleness.ts',
    find: 'if (this.#reached === undefined || this.#reached.index > applied) return false;',
    replace: 'if (this.#reached === undefined) return false;',
    story: 'cell/consensus/staleness.test.ts',
  },
  {
    name: 'a split loses reservations',
    about:
      'The upper part of a split knows nothing of what is reserved in it: nothing wrong comes of it but work in vain (TX-22).',
    file: 'state/transactions/reservations.ts',
    find: '      this.delete(key);\n      rows.push({ key: prefix + key, value: encode(reservationRow, row) });',
    replace: '      this.delete(key);\n      void [prefix, rows, row];',
    story: 'state/transactions/reservationCommands.test.ts',
  },
  {
    name: 'peers talk in the clear',
    about: 'Whoever listens on the network hears keys and values.',
    file: 'world/real/tcpWire.ts',
    find: 'if (credential !== undefined) return dialSecured(',
    replace: 'if (credential !== undefined && socket.destroyed) return dialSecured(',
    story: 'world/real/secureWire.test.ts',
  },
  {
    name: 'a newcomer trusts any system',
    about: 'Somebody between a newcomer and its system gets the invitation.',
    file: 'security/joinExchange.ts',
    find: '.equals(wanted) ?',
    replace: '.length > 0 ?',
    story: 'security/joinExchange.test.ts',
  },
  {
    name: 'an invitation works twice',
    about: 'Whoever finds an old line joins the system.',
    file: 'peer/process/security/invitationService.ts',
    find: ' || (record.usedBy ?? key) !== key',
    replace: '',
    story: 'peer/process/security/invitationService.test.ts',
  },
  {
    name: 'any certificate will do',
    about: 'A peer of another system, or one with a forged certificate, is taken for one of this.',
    file: 'security/peerCredential.ts',
    find: 'if (!socket.authorized || certificate === undefined)',
    replace: 'if (certificate === undefined)',
    story: 'security/secureSocket.test.ts',
  },
  {
    name: 'certificates begin when they are made',
    about: 'A peer whose clock is behind finds no other peer.',
    file: 'security/limits.ts',
    find: 'certificateDaysBack = 400',
    replace: 'certificateDaysBack = 0',
    story: 'security/secureSocket.test.ts',
  },
  {
    name: 'a removed peer keeps its connections',
    about: 'Whoever stole a folder goes on until the connection breaks.',
    file: 'security/peerCredential.ts',
    find: 'if (this.#refusalOf(remote) !== undefined) socket.destroy();',
    replace: 'void [remote, socket];',
    story: 'security/secureSocket.test.ts',
  },
  {
    name: 'clearing all keys is like any write',
    about: 'Every program that may write can empty the store.',
    file: 'gateway/access/commandCategories.ts',
    find: "flushall: ['keyspace', 'write', 'slow', 'dangerous']",
    replace: "flushall: ['keyspace', 'write', 'slow']",
    story: 'gateway/access/roles.test.ts',
  },
  {
    name: 'keys are not looked at',
    about: 'A user reads and changes keys of others.',
    file: 'gateway/access/accessCheck.ts',
    find: 'return rights?.mayUseAllKeys || rights?.mayUse(rangesOf(footprintOf(plan.command))) ? undefined : noKey;',
    replace: 'return rights === undefined ? noKey : undefined;',
    story: 'gateway/access/keyRights.test.ts',
  },
  {
    name: 'wrong passwords are answered at once',
    about: 'Somebody tries a million passwords in a second.',
    file: 'gateway/access/loginDelays.ts',
    find: 'return Math.min(loginDelayMsMax,',
    replace: 'return Math.min(0,',
    story: 'gateway/access/loginDelays.test.ts',
  },
  {
    name: 'strangers may send as much as users',
    about: 'Somebody without a login fills the memory of a peer.',
    file: 'gateway/connection/connection.ts',
    find: '(isStranger ? loginBytesMax : queryBytesMax)',
    replace: '(isStranger ? queryBytesMax : queryBytesMax)',
    story: 'gateway/access/login.test.ts',
  },
  {
    name: 'a former manager decides',
    about: 'Two peers place the instances of an application, each as if it were alone (HOST-1).',
    file: 'hosting/appRecords.ts',
    find: '[fence, ...checks]',
    replace: 'checks',
    story: 'hosting/appRecords.test.ts',
  },
  {
    name: 'a rollout ends instances before others are ready',
    about: 'Clients of an application wait, or get errors, at each new release.',
    file: 'hosting/placement.ts',
    find: 'part.wanted - ready,',
    replace: '0 * ready,',
    story: 'hosting/placement.test.ts',
  },
  {
    name: 'the store of an application sees all keys',
    about: 'An application reads and deletes what belongs to others.',
    file: 'gateway/access/storeSpace.ts',
    find: 'isMapped ? inSpace(plan, prefix) : plan',
    replace: 'plan',
    story: 'gateway/access/storeSpace.test.ts',
  },
  {
    name: 'FLUSHDB of database 0 clears the others',
    about: 'A command for all keys of database 0 goes to the cells of other databases too (DB-2).',
    file: 'router/routing/cellByCell.ts',
    find: 'if (databaseOfRange(part) !== this.#database) return this.next();',
    replace: '',
    story: 'gateway/commands/database.test.ts',
  },
  {
    name: 'the audit trail has passwords',
    about: 'Whoever may read the trail or the log can log in as others.',
    file: 'gateway/access/auditEvent.ts',
    find: 'request.key(2)}',
    replace: "request.keys(2).join(' ')}",
    story: 'gateway/access/login.test.ts',
  },
  {
    name: 'effects of a script without checks',
    about: 'Replicas apply effects that were computed from writes which did not happen (SCRIPT-1).',
    file: 'state/scripts/scriptEffects.ts',
    find: 'this.#holds(key, version, versionOf(data, key)))',
    replace: 'this.#holds(key, version, versionOf(data, key)) || true)',
    story: 'state/scripts/scriptEffects.test.ts',
  },
];
