import { intersection, type Key, type Range } from '../../../foundation/base/index.ts';
import type { CellSpan, Reply } from '../../../store/router/index.ts';
import { probeEveryMs, probeTimeoutMs, probeValidMs } from '../limits.ts';

/** The services of the gateway that probes need. */
interface CellProbesHost {
  nowMs(): number;
  cells(done: (cells: readonly CellSpan[]) => void): void;
  /** Makes a linearizable read of the key. */
  read(key: Key, done: (reply: Reply) => void): void;
}

interface Probe {
  isRunning: boolean;
  isAnswered: boolean;
  endedMs: number;
}

/**
 * Finds out which cells can commit, by reading from their leaders. A cell is read at most once a second for all clients
 * of this peer, and only while one of them asks for it.
 */
export class CellProbes {
  readonly #host: CellProbesHost;
  /** By the first key of the cell. */
  readonly #probes = new Map<Key, Probe>();
  #cells: readonly CellSpan[] = [];
  /** Since when the router has not known all cells. */
  #unlistedMs = Number.POSITIVE_INFINITY;
  #listedMs = Number.NEGATIVE_INFINITY;

  constructor(host: CellProbesHost) {
    this.#host = host;
  }

  /** Returns the parts of the ranges that cannot commit; undefined until all their cells have a recent result. */
  unavailableIn(ranges: readonly Range[]): readonly Range[] | undefined {
    const nowMs = this.#host.nowMs();
    if (nowMs - this.#listedMs >= probeEveryMs) this.#list(nowMs, ranges);

    // A peer learns the cells from their leaders. After a restart without a majority it knows none.
    if (nowMs - this.#unlistedMs > probeTimeoutMs) return ranges;

    const found = this.#cellsIn(ranges).map((cell) => ({ cell, probe: this.#probe(cell.from, nowMs) }));
    const isKnown = this.#cells.length > 0 && found.every(({ probe }) => nowMs - probe.endedMs <= probeValidMs);
    if (!isKnown) return undefined;

    const failing = found.filter(({ cell, probe }) => cell.isFull || !probe.isAnswered);
    return failing.flatMap(({ cell }) => ranges.flatMap((range) => intersection(cell, range) ?? []));
  }

  /** Reports how many members of any cell have each committed write. 0 while some cell is unknown. */
  smallestMajority(done: (members: number) => void): void {
    this.#host.cells((cells) => {
      const fewest = cells.reduce((least, { memberCount }) => Math.min(least, memberCount), Infinity);
      done(cells.length === 0 ? 0 : Math.floor(fewest / 2) + 1);
    });
  }

  #cellsIn(ranges: readonly Range[]): readonly CellSpan[] {
    return this.#cells.filter((cell) => ranges.some((range) => intersection(cell, range) !== undefined));
  }

  #list(nowMs: number, ranges: readonly Range[]): void {
    this.#listedMs = nowMs;
    this.#host.cells((cells) => {
      this.#cells = cells;
      this.#unlistedMs = cells.length > 0 ? Number.POSITIVE_INFINITY : Math.min(this.#unlistedMs, nowMs);
      const firsts = new Set(cells.map(({ from }) => from));
      for (const key of this.#probes.keys()) if (!firsts.has(key)) this.#probes.delete(key);
      for (const { from } of this.#cellsIn(ranges)) this.#probe(from, nowMs);
    });
  }

  /** Returns the last result for a cell, and starts the next probe if one is due. */
  #probe(key: Key, nowMs: number): Probe {
    const probe = this.#probes.get(key) ?? { isRunning: false, isAnswered: false, endedMs: Number.NEGATIVE_INFINITY };
    this.#probes.set(key, probe);
    if (probe.isRunning || nowMs - probe.endedMs < probeEveryMs) return probe;

    probe.isRunning = true;
    this.#host.read(key, (reply) => {
      // A leader that reports a lock has answered too.
      const isAnswered = reply.kind === 'done' || (reply.kind === 'refused' && reply.blockedBy !== undefined);
      Object.assign(probe, { isRunning: false, isAnswered, endedMs: this.#host.nowMs() });
    });

    return probe;
  }
}
