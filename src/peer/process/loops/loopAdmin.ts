import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { nameOfPeer } from '../../../foundation/membership/index.ts';
import {
  activeIn,
  asOf,
  concerns,
  type Decision,
  hourId,
  isLoopName,
  type LoopName,
  loopNames,
  type Minute,
  minutesIn,
  ordersIn,
  type Quarantine,
} from '../../../management/autopilot/index.ts';
import type { LoadReport } from '../../../management/httpApi/index.ts';
import type { Watch } from '../../../sdk/client/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { decisionsPageMax, decisionsReadMax } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { loadsIn } from './loadLines.ts';

/** Selects decisions: those about a cell or a peer, or those of one loop. */
export interface DecisionQuery {
  readonly subject?: string | undefined;
  readonly loop?: string | undefined;
  readonly limit: number;
}

const { decisions, holds, loads, orders } = systemRecords;

const firstLevels: Partial<Record<LoopName, number>> = {
  quarantine: levelFor.quarantine,
  maintenance: levelFor.maintenance,
  updates: levelFor.updates,
};

/** Reads the records of the loops for operators, and holds loops. */
export class LoopAdmin {
  readonly #records: RecordStore;

  constructor(records: RecordStore) {
    this.#records = records;
  }

  /** Returns the last decisions of the system, the newest first. */
  async decisions({ subject, loop, limit }: DecisionQuery): Promise<Result<readonly Decision[], string>> {
    const found: Decision[] = [];
    const store = this.#records.byName(decisions.codec);
    const { prefix } = decisions;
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
    const watch = await this.#records.byName(decisions.codec).watch({ prefix: decisions.prefix });
    return watch.ok ? watch : failure(watch.error.message);
  }

  /** Returns the measurements of all peers since a time in the last day, the oldest first. */
  minutes(sinceMs: number): Promise<Result<readonly Minute[], string>> {
    return this.#readMinutes(sinceMs, minutesIn);
  }

  /** Like `minutes` without the cells, which is far less work in a system with many. */
  loads(sinceMs: number): Promise<Result<readonly LoadReport[], string>> {
    return this.#readMinutes(sinceMs, loadsIn);
  }

  async #readMinutes<T extends { readonly atMs: number }>(
    sinceMs: number,
    parse: (lines: string) => readonly T[],
  ): Promise<Result<readonly T[], string>> {
    const found: T[] = [];
    const first = loads.at(hourId(sinceMs)).name;
    for await (const record of this.#records.byName(loads.codec).scan({ prefix: loads.prefix, from: first })) {
      if (!record.ok) return failure(record.error.message);
      for (const minute of parse(record.value.value)) if (minute.atMs >= sinceMs) found.push(minute);
    }
    return success(found.sort((a, b) => a.atMs - b.atMs));
  }

  /** Returns the number of replicas of cells without a setting of their own. */
  async replicas(): Promise<number> {
    const found = await this.#records.get(orders);
    return ordersIn(found.ok ? found.value : undefined).replicas;
  }

  /** Returns the active quarantines, with the names of their peers. */
  async quarantines(): Promise<Result<readonly Quarantine[], string>> {
    const found = await this.#records.get(orders);
    if (!found.ok) return found;

    return success(activeIn(found.value?.quarantines).map((one) => ({ ...one, peer: nameOfPeer(one.peer) })));
  }

  /** Returns the loops that are held; none if the record cannot be read. */
  async held(): Promise<readonly LoopName[]> {
    const found = await this.#records.get(holds);
    return (found.ok && found.value) || [];
  }

  /** Holds or resumes one loop, or all. Returns the loops that are held afterwards. */
  async hold(loop: string | undefined, isHeld: boolean, level: number): Promise<Result<readonly LoopName[], string>> {
    if (loop !== undefined && !isLoopName(loop))
      return failure(`there is no loop ${loop}. The loops are ${loopNames.join(', ')}`);

    // An older peer could not resume a loop that it does not know.
    const known = loopNames.filter((name) => !isHeld || level >= (firstLevels[name] ?? 0));
    if (loop !== undefined && !known.includes(loop))
      return failure(`the loop ${loop} starts when all peers are upgraded`);

    const named: readonly LoopName[] = loop === undefined ? known : [loop];
    return this.#records.transact(async (tx) => {
      const others = ((await tx.get(holds)) ?? []).filter((one) => !named.includes(one));
      const next = isHeld ? [...others, ...named].sort() : others;
      tx.put(holds, next);
      return next;
    });
  }
}
