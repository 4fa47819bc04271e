import {
  type Fact,
  featureLevel,
  levelHint,
  type PeerId,
  type PeerInfo,
  PeerVersions,
  type View,
} from '../../foundation/membership/index.ts';
import { levelInRows } from '../state/index.ts';
import type { CellHint } from './cellHint.ts';
import type { CellMessage } from './cellMessages.ts';
import { highestLevelOf } from './consensus/entry.ts';

/** The services of the peer that the feature levels need. */
export interface FeatureLevelsHost {
  /** The level that this program supports. */
  readonly own: number;
  /** Whether an upgrade may still be reverted. */
  readonly isHeld?: (() => boolean) | undefined;
  /** Marks the folder, synced, so that older programs refuse to open it; false if the disk did not accept the write. */
  raiseFormat(format: number): boolean;
  publish(fact: Fact): void;
}

/**
 * Finds the feature level that all peers support, and whether this folder may hold data of a level (UP-1 to UP-3 in
 * docs/internals/upgrade.md).
 */
export class FeatureLevels {
  readonly #host: FeatureLevelsHost;
  readonly #versions = new PeerVersions();
  /** The level for which the folder is marked. */
  #marked = 0;

  constructor(host: FeatureLevelsHost) {
    this.#host = host;
  }

  /** UP-7: while this is true, the cells that this peer leads keep their level. */
  get isHeld(): boolean {
    return this.#host.isHeld?.() ?? false;
  }

  onHint(fact: Fact): void {
    this.#versions.learn(fact);
  }

  removeStrangers(isKnown: (peer: PeerId) => boolean): void {
    this.#versions.removeStrangers(isKnown);
  }

  /** The highest level that every peer supports. */
  common(view: View, cells: readonly CellHint[]): number {
    const levels = peersThatCount(view, cells).map((peer) => this.#versions.of(peer).level);
    return Math.min(this.#host.own, ...levels);
  }

  /**
   * Marks the folder for a level before any data of that level is written (UP-2). False if the write fails, or this
   * program is too old.
   */
  mark(level: number): boolean {
    if (level <= this.#marked) return true;
    if (level > this.#host.own) return false;
    if (!this.#host.raiseFormat(formatOf(level))) return false;
    this.#marked = level;
    return true;
  }

  /** Whether a message may be handled: its data may need a newer format of the folder. */
  admits(message: CellMessage): boolean {
    return this.#marked === featureLevel || this.mark(levelIn(message));
  }

  /** A cell that this peer leads uses that level: all peers are told, and reject programs that do not support it. */
  reached(level: number): void {
    if (this.#versions.level < level) this.#host.publish(levelHint(level));
  }
}

/**
 * The peers whose feature level counts. Peers that have left do not count, nor do dead ones that no cell needs any
 * more.
 */
export function peersThatCount({ peers }: View, cells: readonly CellHint[]): readonly PeerInfo[] {
  const holders = new Set<PeerId>(cells.flatMap((cell) => [...cell.members, ...cell.learners].map(({ id }) => id)));
  return peers.filter(({ id, status }) => status !== 'left' && (status !== 'dead' || holders.has(id)));
}

/** The format of a folder with data of a feature level. Level 0 has format 1. */
function formatOf(level: number): number {
  return level + 1;
}

function levelIn(message: CellMessage): number {
  switch (message.kind) {
    case 'promise':
    case 'sync':
    case 'accept':
    case 'chosen':
      return highestLevelOf(message.entries);
    case 'rows':
      return levelInRows(message.cell, message.rows);
    default:
      return 0;
  }
}
