import { bool, type Infer, key, list, optional, record, text, varint } from '../../foundation/base/index.ts';
import type { CellConfig } from './cellConfig.ts';
import type { Ballot } from './consensus/ballot.ts';
import { replicationFactors } from './placement/replicationFactor.ts';

/** The description that a leader publishes of its cell (topic `cell/ID`). All peers route by key with it. */
export const cellHint = record({
  cell: text,
  epoch: varint,
  from: key,
  to: optional(key),
  members: list(record({ id: text, address: text })),
  learners: list(record({ id: text, address: text })),
  degrees: replicationFactors,
  /** The id and the address of the leader. */
  leader: text,
  leaderAddress: text,
  /** The disk of the leader is full, or those of a majority are: the cell accepts only deletes. */
  isFull: bool,
});
export type CellHint = Infer<typeof cellHint>;

export const cellTopicPrefix = 'cell/';

/** The number of changes that one leader can publish in one epoch. */
export const changesMax = 2 ** 8 - 1;

/**
 * The version of a hint. It grows with the epoch (20 bits), then with the ballot (17 and 3 bits), then with the changes
 * of one leader (8 bits). Two ballots may have the same number, so the 3 bits hold the leader's place among the
 * members, in the order of ballots. Peers compare only the lower 32 bits of what they know, so the last 4 bits of the
 * epoch are repeated there. Without them a hint that gossip lost would stay unnoticed if the ballots of two epochs are
 * the same.
 */
export function hintVersion({ epoch, members }: CellConfig, ballot: Ballot, changes: number): number {
  const place = members.filter(({ id }) => id < ballot.member).length;
  const ballots = Math.min(ballot.n, 2 ** 17 - 1) * 2 ** 3 + Math.min(place, 2 ** 3 - 1);
  const within = ((epoch % 2 ** 4) * 2 ** 20 + ballots) * 2 ** 8 + Math.min(changes, changesMax);
  return epoch * 2 ** 33 + within;
}
