import type { PeerId } from '../../foundation/membership/index.ts';
import type { Applier } from './applier.ts';
import { majorityOf } from './cellConfig.ts';
import type { CellCounters, CellReport, ReplicaRole } from './cellReport.ts';
import type { Acceptor } from './consensus/acceptor.ts';
import type { Election } from './consensus/election.ts';
import type { Heartbeat } from './consensus/heartbeat.ts';
import type { Leadership } from './consensus/leadership.ts';
import type { Voter } from './consensus/voter.ts';
import { learnerLagMax } from './limits.ts';
import { tolerableFailures } from './placement/failureDomains.ts';
import type { Reconfigurer } from './placement/reconfigurer.ts';
import type { ReplicaContext } from './replicaContext.ts';
import type { RequestHandler } from './requests/requestHandler.ts';
import type { Merger } from './splitMerge/merger.ts';

interface ReplicaParts {
  readonly context: ReplicaContext;
  readonly acceptor: Acceptor;
  readonly applier: Applier;
  readonly voter: Voter;
  readonly requestHandler: RequestHandler;
  readonly heartbeat: Heartbeat;
  readonly reconfigurer: Reconfigurer;
  readonly merger: Merger;
  readonly leadership: Leadership | undefined;
  readonly election: Election | undefined;
  readonly leader: PeerId;
  readonly elections: number;
  readonly isStandingDown: boolean;
}

export function reportOf(parts: ReplicaParts): CellReport {
  const { acceptor, applier, reconfigurer, merger, leadership, leader } = parts;
  const { cell, from, to, epoch, members, degrees } = acceptor.config;
  const { log, accepted, chosen, durableEnd: durable } = acceptor;
  const { state } = applier;
  const isLeading = leadership?.isLeading === true;
  return {
    cell,
    from,
    to,
    epoch,
    level: state.level,
    members,
    degrees,
    learners: isLeading ? reconfigurer.learners : [],
    role: roleOf(parts),
    leader,
    ballot: leadership?.ballot ?? acceptor.promise,
    accepted,
    first: log.first,
    applied: state.applied.index,
    chosen,
    durable,
    end: log.end,
    keys: state.size.keys,
    bytes: state.size.bytes,
    timeMs: state.timeMs,
    isCounted: state.isCounted,
    commands: state.loadSampler.count,
    work: state.loadSampler.work,
    writeWork: state.loadSampler.writeWork,
    epochSinceMs: applier.epochSinceMs,
    current: isLeading ? currentFollowers(leadership, log.end) : [],
    repairs: isLeading
      ? [reconfigurer.repairs, reconfigurer.incompleteCopies, merger.statusText, applier.scrubber.words]
          .filter((words) => words !== '')
          .join('; ')
      : '',
    voters: votersOf(parts),
    survivesFailures:
      isLeading && hasBegun(leadership) ? tolerableFailures(acceptor.config, following(parts)) : undefined,
    hasLease: isLeading && leadership.lease.isValid(),
    isStandingDown: parts.isStandingDown,
    damages: applier.damages,
    transactions: state.transactions,
    counters: countersOf(parts),
  };
}

function roleOf({ acceptor, applier, leadership }: ReplicaParts): ReplicaRole {
  if (applier.hasLostVotes) return 'damaged';
  if (!applier.hasState) return 'installing';
  if (leadership !== undefined) return leadership.isLeading ? 'leader' : 'candidate';
  return acceptor.isMember() ? 'follower' : 'learner';
}

/**
 * Whether a majority has followed this leader once. Before that, a member that has synced nothing may still be healthy.
 */
function hasBegun(leadership: Leadership): boolean {
  return leadership.synced.length + 1 >= leadership.majority;
}

/**
 * Members that answer, have a whole copy, and have space. Undefined while this replica has only just begun to listen.
 */
function votersOf(parts: ReplicaParts): PeerId[] | undefined {
  const { context, election, heartbeat } = parts;
  const { config } = parts.acceptor;
  if (election === undefined) return undefined;

  const beats = config.members.map(({ id }) => ({
    id,
    beat: id === context.self ? heartbeat.own : heartbeat.lastOf(id),
  }));
  const whole = beats.filter(({ beat }) => beat?.log !== undefined);
  const late = lateOnes(parts);
  const able = whole.filter(({ id, beat }) => beat?.takesWrites && !late.has(id));
  const majority = majorityOf(config);
  const mayMiss = election.hasQuorum || !election.mayHearMajority(context.world.clock.monotonicMs());
  if (whole.length < majority && !mayMiss) return undefined;

  // A cell with full disks can still be read if a majority answers. Members that are late will catch up.
  const voters = able.length >= majority ? able : whole.slice(0, majority);
  return voters.map(({ id }) => id);
}

/**
 * Members to which a leader still sends its log. They answer like the others, but if one more member failed, the cell
 * would have to wait for their copies.
 */
function lateOnes({ leadership }: ReplicaParts): ReadonlySet<PeerId> {
  if (leadership?.isLeading !== true || !hasBegun(leadership)) return new Set();
  const { followers, synced } = leadership;
  const late = [...followers].filter((one) => !one.isSynced || !synced.includes(one));
  return new Set(late.map(({ member }) => member.id));
}

/**
 * The leader and its followers. A member that answers but has synced nothing in this ballot is being repaired and does
 * not vote yet.
 */
function following({ context, election, leadership }: ReplicaParts): PeerId[] {
  const now = context.world.clock.monotonicMs();
  const heard = leadership?.synced.filter(({ member }) => election?.hears(member.id, now) === true) ?? [];
  return [context.self, ...heard.map(({ member }) => member.id)];
}

function countersOf({ applier, voter, requestHandler, elections }: ReplicaParts): CellCounters {
  return {
    entries: requestHandler.proposalQueue.entries,
    groups: requestHandler.proposalQueue.groups,
    elections,
    readsByLease: requestHandler.quorumReads.byLease,
    readsByIndex: requestHandler.near.answeredByIndex,
    readsNear: requestHandler.near.answered,
    readsByQuorum: requestHandler.quorumReads.byQuorum,
    leaseRefusals: voter.leaseRefusals,
    snapshotsSent: applier.catchUpServer.snapshotsSent,
    snapshotsInstalled: applier.catchUp.snapshotsInstalled,
    checkpoints: applier.checkpointer.taken,
    scrubs: applier.scrubber.rounds,
    differences: applier.scrubber.differences,
  };
}

function currentFollowers({ followers }: Leadership, end: number): PeerId[] {
  return [...followers].filter(({ acked }) => end - acked <= learnerLagMax).map(({ member }) => member.id);
}
