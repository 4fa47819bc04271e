import type { LockNews, Result, StoreError } from 'selfman/client';
import type { Board } from './board.ts';
import type { Position } from './protocol.ts';

/** If this instance dies, the shape is free after this time. */
const leaseMs = 3_000;
/** How often the position is written: while it changes, and while it does not. */
const moveMs = 40;
const renewMs = 1_000;
const dragMsMax = 120_000;

/** The shape is held by another person, or it is gone. */
export class Unavailable extends Error {}

/** One drag of a shape: a transaction with an eager lock that stays open from `grab` to `drop`. */
export class Drag {
  readonly id: string;
  /** The latest position of the shape, for others to see. */
  at: Position | undefined;
  /** Ends the transaction: it stores the position, or nothing without one. */
  end: (at?: Position) => void = () => {};
  readonly #ended = new Promise<Position | undefined>((resolve) => {
    this.end = resolve;
  });
  readonly #board: Board;
  readonly #name: string;

  constructor(board: Board, id: string, name: string) {
    this.#board = board;
    this.id = id;
    this.#name = name;
  }

  /** Resolves with whether a position was stored. Rejects with `Unavailable`. */
  run(): Promise<Result<boolean, StoreError>> {
    const onLock = (news: LockNews<unknown>): void => {
      if (news.kind === 'waiting') throw new Unavailable(`${news.by} is moving this shape.`);
    };
    return this.#board.shapeStore.transact(
      async (tx) => {
        const shape = await tx.get([this.id], { forUpdate: true });
        if (shape === undefined) throw new Unavailable('This shape was erased.');
        const at = await this.#showUntilEnd();
        if (at !== undefined) tx.put([this.id], { ...shape, at });
        return at !== undefined;
      },
      { locks: 'eager', holder: this.#name, leaseMs, onLock },
    );
  }

  async #showUntilEnd(): Promise<Position | undefined> {
    const { holdStore } = this.#board;
    let shown = { at: this.at, ms: Number.NEGATIVE_INFINITY };
    const show = setInterval(() => {
      if (shown.at === this.at && performance.now() < shown.ms + renewMs) return;
      shown = { at: this.at, ms: performance.now() };
      void holdStore.put([this.id], { by: this.#name, at: this.at }, { eventual: true, expiresAfterMs: leaseMs });
    }, moveMs);
    const timeout = setTimeout(this.end, dragMsMax);
    const at = await this.#ended;
    clearInterval(show);
    clearTimeout(timeout);
    await holdStore.delete([this.id], { eventual: true });
    return at;
  }
}
