import {
  asOf,
  concerns,
  type Decision,
  isLoopName,
  type LoopName,
  type LoopReport,
  loopNames,
  type Minute,
  minutesIn,
  type Question,
} from '../../../autopilot/index.ts';
import { failure, type Result, success } from '../../../base/index.ts';
import { usualReplicas } from '../../../cell/index.ts';
import { json, text, type Watch } from '../../../client/index.ts';
import type { LoadReport } from '../../../httpApi/index.ts';
import { decisionsPageMax, decisionsReadMax } from '../limits.ts';
import { type RecordStore, recordName } from '../records/recordStore.ts';
import type { Hands } from '../root.ts';
import { loadsIn } from './loadLines.ts';

/** Which decisions are wanted: those about a cell or a peer, or of one loop. */
export interface DecisionQuery {
  readonly subject?: string | undefined;
  readonly loop?: string | undefined;
  readonly limit: number;
}

/** What an operator can see of the loops, and tell them. */
export interface LoopAdmin {
  /** The last decisions of the system, the newest first. */
  decisions(query: DecisionQuery): Promise<Result<readonly Decision[], string>>;
  /** All changes of decisions from now on. */
  watchDecisions(): Promise<Result<Watch<string, Decision>, string>>;
  /** What all peers measured since a moment of the last day, in order of time. */
  minutes(sinceMs: number): Promise<Result<readonly Minute[], string>>;
  /** The same without the cells: far less work in a system with many. */
  loads(sinceMs: number): Promise<Result<readonly LoadReport[], string>>;
  /** The number of copies that cells have without a setting of their own. */
  replicas(): Promise<number>;
  loops(): Promise<readonly LoopReport[]>;
  explain(question: Question): Promise<readonly string[]>;
  /** The loops that are held, of all peers. */
  held(): Promise<Result<readonly LoopName[], string>>;
  /** Holds a loop or all except those that heal, or lets them go on. Returns the loops that are held then. */
  hold(loop: string | undefined, isHeld: boolean): Promise<Result<readonly LoopName[], string>>;
}

const prefix = 'decision/';
const holds = 'holds';
const minutesPrefix = 'load/';

/** Reads and writes the records of the loops. `refresh` tells the loops of this peer about a change. */
export class LoopRecords
  implements Pick<LoopAdmin, 'decisions' | 'watchDecisions' | 'minutes' | 'loads' | 'replicas' | 'held' | 'hold'>
{
  readonly #records: RecordStore;
  readonly #refresh: () => void;

  constructor(records: RecordStore, refresh: () => void) {
    this.#records = records;
    this.#refresh = refresh;
  }

  async decisions({ subject, loop, limit }: DecisionQuery): Promise<Result<readonly Decision[], string>> {
    const found: Decision[] = [];
    const store = this.#records.as(recordName, json<Decision>());
    const isFiltered = subject !== undefined || loop !== undefined;
    const pageRows = isFiltered ? decisionsPageMax : Math.min(limit, decisionsPageMax);
    let after: string | undefined;
    for (let read = 0; read < decisionsReadMax && found.length < limit; read += pageRows) {
      const page = await store.range({ prefix, reverse: true, limit: pageRows, ...(after && { after }) });
      if (!page.ok) return failure(page.error.message);
      for (const { value } of page.value.entries) {
        const isMeant = subject === undefined || concerns(value, subject);
        if (isMeant && (loop === undefined || value.loop === loop) && found.length < limit)
          found.push(asOf(value, Date.now()));
      }
      after = page.value.entries.at(-1)?.key;
      if (!page.value.hasMore || after === undefined) break;
    }
    return success(found);
  }

  async watchDecisions(): Promise<Result<Watch<string, Decision>, string>> {
    const watch = await this.#records.as(recordName, json<Decision>()).watch({ prefix });
    return watch.ok ? watch : failure(watch.error.message);
  }

  minutes(sinceMs: number): Promise<Result<readonly Minute[], string>> {
    return this.#readMinutes(sinceMs, minutesIn);
  }

  loads(sinceMs: number): Promise<Result<readonly LoadReport[], string>> {
    return this.#readMinutes(sinceMs, loadsIn);
  }

  async #readMinutes<T extends { readonly atMs: number }>(
    sinceMs: number,
    parse: (lines: string) => readonly T[],
  ): Promise<Result<readonly T[], string>> {
    const found: T[] = [];
    const first = `${minutesPrefix}${String(Math.floor(sinceMs / 3_600_000)).padStart(9, '0')}`;
    for await (const record of this.#records.as(recordName, text).scan({ prefix: minutesPrefix, from: first })) {
      if (!record.ok) return failure(record.error.message);
      for (const minute of parse(record.value.value)) if (minute.atMs >= sinceMs) found.push(minute);
    }
    return success(found.sort((a, b) => a.atMs - b.atMs));
  }

  async replicas(): Promise<number> {
    const orders = await this.#records.get('orders');
    return (
      (orders.ok && (orders.value?.value as { readonly replicas?: number } | undefined)?.replicas) || usualReplicas
    );
  }

  async held(): Promise<Result<readonly LoopName[], string>> {
    const record = await this.#records.get(holds);
    return record.ok
      ? success((record.value?.value as readonly LoopName[] | undefined) ?? [])
      : failure(record.error.message);
  }

  async hold(loop: string | undefined, isHeld: boolean): Promise<Result<readonly LoopName[], string>> {
    if (loop !== undefined && !isLoopName(loop))
      return failure(`there is no loop ${loop}. The loops are ${loopNames.join(', ')}`);
    const named = loop === undefined ? loopNames : [loop];
    const result = await this.#records.transact(async (tx) => {
      const before = ((await tx.get(holds)) ?? []) as readonly LoopName[];
      const others = before.filter((one) => !(named as readonly LoopName[]).includes(one));
      const next = isHeld ? [...others, ...named].sort() : others;
      tx.put(holds, next);
      return next;
    });
    if (!result.ok) return failure(result.error.message);
    this.#refresh();
    return success(result.value);
  }
}

/** The loops of a running peer. */
export function loopAdminOf(hands: Pick<Hands, 'records' | 'loops' | 'explain' | 'refreshLoops'>): LoopAdmin {
  const records = new LoopRecords(hands.records, () => hands.refreshLoops());
  return {
    decisions: (query) => records.decisions(query),
    watchDecisions: () => records.watchDecisions(),
    minutes: (sinceMs) => records.minutes(sinceMs),
    loads: (sinceMs) => records.loads(sinceMs),
    replicas: () => records.replicas(),
    held: () => records.held(),
    hold: (loop, isHeld) => records.hold(loop, isHeld),
    loops: () => hands.loops(),
    explain: (question) => hands.explain(question),
  };
}

/** The answers until the peer exists. */
export function startingLoopAdmin(): LoopAdmin {
  const starting = Promise.resolve(failure('the peer is starting'));
  return {
    decisions: () => starting,
    watchDecisions: () => starting,
    minutes: () => starting,
    loads: () => starting,
    replicas: () => Promise.resolve(usualReplicas),
    held: () => starting,
    hold: () => starting,
    loops: () => Promise.resolve([]),
    explain: () => Promise.resolve(['The peer is starting.']),
  };
}
