import { type Bytes, encode, type Key, parse, unreachable, userEnd } from '../../../foundation/base/index.ts';
import { isPresent, processOf } from '../../../foundation/membership/index.ts';
import {
  type AdminRequest,
  type Answer,
  batch,
  command,
  isDatabaseBorder,
  operationResult,
} from '../../command/index.ts';
import type { Applier } from '../applier.ts';
import { type Member, rangeOfConfig } from '../cellConfig.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import type { Follower } from '../consensus/follower.ts';
import type { Heartbeat } from '../consensus/heartbeat.ts';
import type { Leadership } from '../consensus/leadership.ts';
import type { LeaderTransfer } from '../consensus/leaderTransfer.ts';
import { fullDiskMsMax, learnerLagMax, splitCopyBytesMax } from '../limits.ts';
import type { Reconfigurer } from '../placement/reconfigurer.ts';
import { isNamed, membersText, replaced } from '../placement/replacement.ts';
import { borderOf, degreesAllowed, sameDegrees, withDegree } from '../placement/replicationFactor.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Merger } from '../splitMerge/merger.ts';
import type { Splitter } from '../splitMerge/splitter.ts';

/**
 * The result of an admin request: the encoded answer, or that a stop-sign for it was proposed, or that the caller must
 * ask again.
 */
export type AdminResult = Bytes | 'under way' | 'ask again';

/** The parts of a replica that carry out admin requests. */
interface AdminRequestParts {
  readonly splitter: Splitter;
  readonly merger: Merger;
  readonly reconfigurer: Reconfigurer;
  readonly leaderTransfer: LeaderTransfer;
  readonly heartbeat: Heartbeat;
}

/** Handles admin requests to the leader of a cell: split points, replication factor, members, leadership transfer. */
export class AdminRequests {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  readonly #parts: AdminRequestParts;
  /**
   * The current leadership, since when its disk accepts no writes, and the entry that shows whose disks do; 0 if there
   * is none.
   */
  #leadership: Leadership | undefined;
  #fullSinceMs = 0;
  #probeIndex = 0;

  constructor(context: ReplicaContext, acceptor: Acceptor, applier: Applier, parts: AdminRequestParts) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
    this.#parts = parts;
  }

  /** Carries out an encoded command as far as possible now. The caller repeats the request until it is done. */
  handle(leadership: Leadership | undefined, request: Bytes): AdminResult {
    const parsed = parse(command, request);
    if (!parsed.ok || leadership === undefined) return 'ask again';
    switch (parsed.value.kind) {
      case 'border':
        return this.#split(leadership, parsed.value.at);
      case 'merge':
        return this.#merge(leadership);
      case 'arrange':
        return this.#arrange(leadership, parsed.value.wish);
      default:
        return 'ask again';
    }
  }

  #split(leadership: Leadership, at: Key): AdminResult {
    if (this.#applier.state.isStagingAcross(at)) return 'ask again'; // COL-9

    const crossing = this.#applier.state.displacements().filter(({ from, to }) => from < at && at < to);
    if (crossing.reduce((sum, { bytes }) => sum + bytes, 0) > splitCopyBytesMax)
      return declined(
        'large collections were renamed across that key, and would have to be copied. Choose another key',
      );

    return this.#parts.splitter.split(leadership, at) ? 'under way' : 'ask again';
  }

  #merge(leadership: Leadership): AdminResult {
    const { from, degrees } = this.#acceptor.config;
    if (isDatabaseBorder(from)) return declined('a Redis database begins or ends there, and keeps its own cells');

    const lower = this.#context.cellBelow(from);
    if (lower !== undefined && !sameDegrees(lower.degrees, degrees)) {
      return declined(
        'the two cells have different numbers of replicas. Set the same number for both with selfman replicas',
      );
    }

    this.#parts.merger.request(leadership);
    return 'ask again';
  }

  #arrange(leadership: Leadership, request: AdminRequest): AdminResult {
    switch (request.kind) {
      case 'degree':
        return this.#degree(leadership, request);
      case 'move':
        return this.#move(request.from, request.to);
      case 'lead':
        return this.#lead(leadership, request.peer);
      default:
        return unreachable(request);
    }
  }

  /**
   * A leader whose disk accepts nothing for long hands over to a member whose disk does. Until then no write of the
   * cell succeeds.
   */
  tick(leadership: Leadership): void {
    const now = this.#context.world.clock.monotonicMs();
    if (leadership !== this.#leadership || !this.#context.takesNoWrites) {
      this.#leadership = leadership;
      this.#fullSinceMs = now;
      this.#probeIndex = 0;
    }

    if (now - this.#fullSinceMs < fullDiskMsMax || !this.#isQuiet(leadership)) return;

    const [heir] = this.#able(leadership);
    if (heir !== undefined) this.#lead(leadership, heir.member.id);
    if (this.#probeIndex > 0) return;

    this.#probeIndex = leadership.propose({
      kind: 'batch',
      batch: encode(batch, { timeMs: leadership.clock.nowMs, groups: [], change: undefined }),
    });
  }

  /** This peer is about to stop: hands over to the member with the longest log that is not stopping too. */
  standDown(leadership: Leadership): void {
    const { self } = this.#context;
    const gone = new Set(this.#context.view()?.peers.flatMap(({ id, status }) => (isPresent(status) ? [] : [id])));
    const isAble = ({ member: { id } }: Follower): boolean => processOf(id) !== processOf(self) && !gone.has(id);
    // Members that are equally far stay in their order: so few cells change their leader twice while all peers restart.
    const heirs = [...leadership.followers].filter(isAble).sort((a, b) => b.acked - a.acked);
    for (const { member } of heirs) if (this.#leaveTo(leadership, member) === 'under way') return;
  }

  /**
   * The followers that answer, report free space, and have accepted an entry since the disk here became full. Empty if
   * they are too few to choose the next entry: a stop-sign that is not chosen would block reads of the cell. If all
   * disks are full, no member is better than another.
   */
  #able({ followers, majority }: Leadership): readonly Follower[] {
    const able = [...followers].filter(
      ({ member, acked }) =>
        this.#probeIndex > 0 &&
        acked >= this.#probeIndex &&
        this.#parts.heartbeat.lastOf(member.id)?.takesWrites === true,
    );
    return able.length >= majority ? able : [];
  }

  #move(from: string, to: string): AdminResult {
    const view = this.#context.view();
    if (view === undefined) return 'ask again';

    const members = replaced(this.#acceptor.config, view.peers, from, to);
    if (!members.ok) return declined(members.error);
    if (members.value === 'done') return result({ kind: 'arranged', upTo: userEnd(this.#acceptor.config.to) });

    // The reconfigurer feeds the newcomer and then gives it a vote. The caller repeats the request until then.
    this.#parts.reconfigurer.matchMembers(members.value);
    return 'ask again';
  }

  #lead(leadership: Leadership, peer: string): AdminResult {
    const { config } = this.#acceptor;
    const heir = config.members.find(({ id }) => isNamed(id, peer));
    if (heir === undefined) return declined(`${peer} is not a member. ${membersText(config)}`);
    if (heir.id === this.#context.self) return result({ kind: 'arranged', upTo: userEnd(config.to) });

    const isThere = this.#context.view()?.peers.some(({ id, status }) => id === heir.id && status === 'alive');
    if (isThere !== true) return declined(`${peer} is away. Start it, or choose another member`);
    return this.#leaveTo(leadership, heir);
  }

  /**
   * Ends the epoch and names the member that leads the next one, if it has almost all of the log and no other change is
   * in progress.
   */
  #leaveTo(leadership: Leadership, heir: Member): AdminResult {
    const { config } = this.#acceptor;
    const follower = [...leadership.followers].find(({ member }) => member.id === heir.id);
    const lag = leadership.isLeading ? this.#acceptor.log.end - (follower?.acked ?? 0) : Number.POSITIVE_INFINITY;
    const isAble = !this.#context.takesNoWrites || this.#able(leadership).some(({ member }) => member.id === heir.id);
    if (lag > learnerLagMax || !this.#isQuiet(leadership) || !isAble) return 'ask again';

    this.#context.world.log.note(
      'info',
      'cell',
      () => `cell ${config.cell}: ${heir.id} is to lead (epoch ${config.epoch + 1})`,
    );
    this.#parts.leaderTransfer.name(heir.id);
    leadership.propose({ kind: 'stopSign', config: { ...config, epoch: config.epoch + 1 } });
    return 'under way';
  }

  #degree(leadership: Leadership, request: AdminRequest & { readonly kind: 'degree' }): AdminResult {
    const { config } = this.#acceptor;
    const { prefix } = request;
    const replicas = request.replicas === 0 ? undefined : request.replicas;
    if (replicas !== undefined && !degreesAllowed.includes(replicas)) {
      return declined(`a cell has ${degreesAllowed.join(', ')} members, not ${replicas}`);
    }

    const degrees = withDegree(config.degrees, prefix, replicas);
    if (sameDegrees(degrees, config.degrees)) return result({ kind: 'arranged', upTo: userEnd(config.to) });

    const border = borderOf(prefix, rangeOfConfig(config));
    if (border !== undefined) return this.#split(leadership, border);
    if (!this.#isQuiet(leadership) || this.#context.takesNoWrites) return 'ask again';

    const text = `prefix ${JSON.stringify(prefix)} asks for ${replicas ?? 'nothing of its own'}`;
    this.#context.world.log.note('info', 'cell', () => `cell ${config.cell}: ${text} (epoch ${config.epoch + 1})`);
    leadership.propose({ kind: 'stopSign', config: { ...config, epoch: config.epoch + 1, degrees } });
    return 'under way';
  }

  /** Whether no other change of the cell is in progress. */
  #isQuiet({ isLeading, stopSign }: Leadership): boolean {
    const { state, pendingSplits } = this.#applier;
    return isLeading && stopSign === undefined && state.stage === undefined && pendingSplits.isEmpty;
  }
}

function declined(reason: string): Bytes {
  return result({ kind: 'declined', reason });
}

function result(answer: Answer): Bytes {
  return encode(operationResult, { kind: 'done', answer });
}
