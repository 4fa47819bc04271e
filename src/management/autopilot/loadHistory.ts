import type { CellReport } from '../../store/cell/index.ts';
import { Average } from './average.ts';
import { busyShare, fastMs, followShare, rememberedMs, rememberedParts, slowMs, speedShareMin } from './limits.ts';

/** Shares of a core, from 0 on: the average over ten minutes, and over some seconds. */
export interface Load {
  readonly slow: number;
  readonly fast: number;
}

/** The load of a cell on this peer. */
export interface CellLoad extends Load {
  readonly commandsPerSecond: number;
  /** The part of the load that goes away when another peer leads the cell. */
  readonly leadShare: number;
  /** The highest slow average of the last 24 hours, and for how long the cell was observed. */
  readonly dayMax: number;
  readonly knownMs: number;
}

type Counted = Pick<CellReport, 'cell' | 'role' | 'commands' | 'work' | 'writeWork'>;

/** The measurements since the last tick. `calls`: commands that began at this peer, for any cell. */
export interface Sample {
  readonly nowMs: number;
  readonly busyMs: number;
  readonly calls: number;
  readonly replicas: readonly Counted[];
}

/** Returns the fast average for a peer that is nearly overloaded, otherwise the slow one. */
export function relevant({ slow, fast }: Load): number {
  return fast > busyShare ? fast : slow;
}

/**
 * Divides the time that the thread of this peer works among its cells, by the cost of the commands that each executed.
 * The rest belongs to its clients.
 */
export class LoadHistory {
  readonly #cells = new Map<string, CellHistory>();
  readonly #rest = new History();
  /** Loads that other peers announced for cells that they hand over. */
  readonly #announced = new Map<string, number>();
  /** Work in a millisecond of the thread: larger machines do more. */
  readonly #speed = new Average(slowMs);
  #last: Sample | undefined;

  get speed(): number {
    return this.#speed.value;
  }

  /** The load of the whole peer. After a cell was handed over it is lower at once. */
  get own(): Load {
    const histories = [this.#rest, ...this.#cells.values()];
    return {
      slow: histories.reduce((sum, { slow }) => sum + slow.value, 0),
      fast: histories.reduce((sum, { fast }) => sum + fast.value, 0),
    };
  }

  of(cell: string): CellLoad | undefined {
    return this.#cells.get(cell)?.load;
  }

  /** This peer is about to lead a cell that cost another one that much. */
  expect(cell: string, load: number): void {
    this.#announced.set(cell, load);
  }

  add(sample: Sample): void {
    const last = this.#last;
    this.#last = sample;
    if (last === undefined || sample.nowMs <= last.nowMs) return;

    const lastedMs = sample.nowMs - last.nowMs;
    const before = new Map(last.replicas.map((one) => [one.cell, one]));
    const done = sample.replicas.map((one) => ({
      one,
      work: Math.max(0, one.work - (before.get(one.cell)?.work ?? 0)),
    }));
    const all = done.reduce((sum, { work }) => sum + work, 0) + Math.max(0, sample.calls - last.calls);
    const busy = Math.max(0, sample.busyMs - last.busyMs) / lastedMs;
    const perWork = busy / Math.max(all, 1);
    if (busy > speedShareMin) this.#speed.add(all / (busy * lastedMs), lastedMs);

    for (const { one, work } of done) {
      const commands = Math.max(0, one.commands - (before.get(one.cell)?.commands ?? 0));
      const written = Math.max(0, one.writeWork - (before.get(one.cell)?.writeWork ?? 0));
      const writeShare = work === 0 ? 1 : Math.min(1, written / work);
      this.#historyOf(one).add(work * perWork, commands / lastedMs, writeShare, lastedMs);
    }

    const spent = done.reduce((sum, { work }) => sum + work * perWork, 0);
    this.#rest.add(busy - spent, lastedMs);

    const here = new Set(sample.replicas.map(({ cell }) => cell));
    for (const cell of this.#cells.keys()) if (!here.has(cell)) this.#cells.delete(cell);
  }

  /** The history restarts when this peer gains or loses the leadership of the cell, because its load changes then. */
  #historyOf({ cell, role }: Counted): CellHistory {
    const leads = role === 'leader';
    const known = this.#cells.get(cell);
    if (known !== undefined && known.leads === leads) return known;

    const made = new CellHistory(leads);
    const announced = this.#announced.get(cell) ?? (known && guess(known, leads));
    if (announced !== undefined) made.adopt(announced);
    this.#announced.delete(cell);
    this.#cells.set(cell, made);
    return made;
  }
}

/** Estimates the load of the cell after its leader has changed, until that is measured. */
function guess({ load }: CellHistory, leads: boolean): number | undefined {
  return leads ? undefined : load.slow * (1 - load.leadShare);
}

class History {
  readonly slow = new Average(slowMs);
  readonly fast = new Average(fastMs);

  add(share: number, lastedMs: number): void {
    this.slow.add(share, lastedMs);
    this.fast.add(share, lastedMs);
  }

  adopt(share: number): void {
    this.slow.adopt(share);
    this.fast.adopt(share);
  }
}

class CellHistory {
  readonly leads: boolean;
  readonly #history = new History();
  readonly #commands = new Average(fastMs);
  readonly #writeShare = new Average(slowMs);
  /** The highest load in each part of the last day, the newest last. */
  #maxima = [0];
  #partMs = 0;
  #knownMs = 0;

  constructor(leads: boolean) {
    this.leads = leads;
  }

  get slow(): Average {
    return this.#history.slow;
  }

  get fast(): Average {
    return this.#history.fast;
  }

  get load(): CellLoad {
    const { slow, fast } = this.#history;
    const loads = { slow: slow.value, fast: fast.value, commandsPerSecond: this.#commands.value * 1000 };
    const leadShare = 1 - this.#writeShare.value * followShare;
    return { ...loads, leadShare, dayMax: Math.max(...this.#maxima), knownMs: this.#knownMs };
  }

  adopt(share: number): void {
    this.#history.adopt(share);
  }

  add(share: number, commandsPerMs: number, writeShare: number, lastedMs: number): void {
    this.#history.add(share, lastedMs);
    this.#writeShare.add(writeShare, lastedMs);
    this.#commands.add(commandsPerMs, lastedMs);
    this.#knownMs += lastedMs;
    this.#partMs += lastedMs;

    if (this.#partMs >= rememberedMs / rememberedParts) {
      this.#partMs = 0;
      this.#maxima = [...this.#maxima.slice(1 - rememberedParts), 0];
    }

    this.#maxima.push(Math.max(this.#maxima.pop()!, this.#history.slow.value));
  }
}
