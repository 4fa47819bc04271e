import { contains, failure, type Result, success } from '../../../foundation/base/index.ts';
import type { PeerId, View } from '../../../foundation/membership/index.ts';
import { type CellConfig, isMember, type Member, majorityOf } from '../cellConfig.ts';
import type { CellHint } from '../cellHint.ts';
import type { Beat } from '../cellMessages.ts';
import { compareBallots } from '../consensus/ballot.ts';
import type { Entry } from '../consensus/entry.ts';
import type { Replica } from '../replica.ts';
import type { LocalReplica } from '../replicaContext.ts';

const merging =
  'it was being merged with the cell beside it. Recover that one too, and repeat this command when both are one cell';
const outgrown =
  'the copy of this peer is from before the last split or merge, so its range is wrong. ' +
  'Run the command at another member, or restore a backup';

/**
 * This peer's knowledge of other peers and of cells. It may have missed epochs, and the new epoch must be higher than
 * all of them.
 */
interface Known {
  readonly view: View | undefined;
  readonly cells: readonly CellHint[];
}

type Latest = Pick<CellConfig, 'epoch' | 'members'>;

/**
 * The data that would be lost if the cell continued without a majority, and the sentence with which the operator
 * accepts that.
 */
export interface DataLoss {
  readonly cell: string;
  /** The members that are dead or have lost their data. */
  readonly lost: readonly PeerId[];
  /** The last log entry that the cell would keep. */
  readonly index: number;
  readonly sentence: string;
}

/**
 * Describes what would be lost if the cell continued with this replica alone, or why that is not possible: the cell
 * still has its majority, there is no usable state here, or another member has more. If `consent` is that description,
 * the cell does continue: everything that was accepted here counts as chosen, and a stop-sign after it names this peer
 * as the only member. This breaks a guarantee of consensus (CELL-9): entries that the others chose without this peer
 * are lost, and those members must never come back.
 */
export function recoverFromQuorumLoss(
  replica: Replica | undefined,
  self: Member,
  known: Known,
  consent: string | undefined,
): Result<DataLoss, string> {
  if (replica === undefined)
    return failure('this peer has no copy of it. Run the command at a member, which selfman status shows');

  const { applier, heartbeat } = replica;
  const { own } = heartbeat;
  if (own.log === undefined)
    return failure('the copy of this peer is damaged too. Run the command at another member, or restore a backup');

  const latest = latestOf(replica.config, known.cells);
  const others = othersIn([replica.config, latest], self.id);
  // Sorted, so that all peers show the same sentence, which the operator has to type.
  const lost = others.filter((id) => isGone(known.view, id) || isDamaged(heartbeat.lastOf(id))).sort();
  const left = latest.members.filter(({ id }) => !lost.includes(id));

  if (left.length >= majorityOf(latest)) {
    return failure(
      'a majority of its members is not lost. Start those that are away, or wait until they count as dead',
    );
  }

  const better = others.find((id) => {
    const said = heartbeat.lastOf(id);
    // A member that reports nothing about the cell has deleted its copy.
    return !lost.includes(id) && (said !== undefined || isMember(latest, id)) && !isBehind(said, own);
  });

  if (better !== undefined) return failure(`${better} may have a newer copy than this peer. Run the command there`);
  if (left.length > 0 && !isMember(latest, self.id))
    return failure('this peer is not a member of it. Run the command at a member, which selfman status shows');

  const outlook = replica.merger.pendingConfig();
  if (outlook === undefined) return failure(merging);
  if (outlook !== 'midway' && isOutgrown(outlook.config, known.cells)) return failure(outgrown);

  const sentence = `I give up all that only ${lost.join(' and ')} had of cell ${own.cell}`;
  const loss = { cell: own.cell, lost, index: own.log.end, sentence };
  if (consent !== sentence) return success(loss);

  applier.applyUpTo(own.log.end);
  if (outlook === 'midway') return failure(merging);

  const config = { ...outlook.config, epoch: Math.max(outlook.config.epoch, latest.epoch) + 1, members: [self] };
  applier.learn(applier.chosen + 1, [finalConfig(config, outlook.upper)]);
  return success(loss);
}

/** A cell that is sealed for this one is absorbed with it, because no other cell ever will. */
function finalConfig(config: CellConfig, upper: LocalReplica | undefined): Entry {
  const stage = upper?.applier.state.stage;
  if (upper === undefined || stage?.kind !== 'sealed') return { kind: 'stopSign', config };
  return { kind: 'absorb', config: { ...config, to: upper.config.to }, upper: upper.config.cell, nonce: stage.nonce };
}

/** The members of the latest epoch that this peer has heard of. */
function latestOf(config: CellConfig, cells: readonly CellHint[]): Latest {
  const hint = cells.find(({ cell }) => cell === config.cell);
  return hint !== undefined && hint.epoch > config.epoch ? hint : config;
}

function othersIn(of: readonly Latest[], self: PeerId): PeerId[] {
  const ids = new Set(of.flatMap(({ members }) => members.map(({ id }) => id)));
  ids.delete(self);
  return [...ids];
}

function isGone(view: View | undefined, id: PeerId): boolean {
  const status = view?.peers.find((peer) => peer.id === id)?.status;
  return status === undefined || status === 'dead' || status === 'left';
}

/** The member runs, but reports no usable copy. */
function isDamaged(said: Beat | undefined): boolean {
  return said !== undefined && said.log === undefined;
}

/**
 * Whether this replica has every chosen entry that the other one has (CELL-4). Unknown, and so false, if the other one
 * reports nothing.
 */
function isBehind(other: Beat | undefined, own: Beat): boolean {
  if (other?.log === undefined || own.log === undefined) return false;
  if (other.epoch !== own.epoch) return other.epoch < own.epoch;
  if (other.chosen > own.log.end) return false;
  if (own.chosen > other.log.end) return true;
  const order = compareBallots(other.log.accepted, own.log.accepted);
  return order < 0 || (order === 0 && other.log.end <= own.log.end);
}

/**
 * Whether the range of the cell has changed since, or its keys belong to other cells by now: its new epoch would
 * supersede those (CELL-21).
 */
function isOutgrown(config: CellConfig, cells: readonly CellHint[]): boolean {
  return cells.some((hint) => {
    if (hint.epoch <= config.epoch) return false;
    return hint.cell === config.cell ? hint.to !== config.to : contains(config, hint.from);
  });
}
