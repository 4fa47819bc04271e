import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { replacedName } from '../data/index.ts';
import { remove, removedName } from '../machine/index.ts';
import { replacedKeptMs } from './limits.ts';

/** The file in `replaced` with the age of each entry, as JSON in milliseconds. If it is lost, entries only stay longer. */
const agesName = '.ages';

/**
 * Removes replaced files after a day (KEEP-8). They may be the only whole ones, so the time in which their service fails
 * does not count. Neither does a step of the wall clock.
 */
export class ReplacedExpiry {
  readonly #parent: string;
  #countedMs: number;
  /** The names of the data whose service fails; undefined until the peer has said so. */
  #failing: readonly string[] | undefined;
  readonly #failedSinceCount = new Set<string>();

  /** All times are those of a monotonic clock. */
  constructor(stores: string, nowMs: number) {
    this.#parent = join(stores, replacedName);
    this.#countedMs = nowMs;
  }

  follow(failing: readonly string[]): void {
    this.#failing = failing;
    for (const name of failing) this.#failedSinceCount.add(name);
  }

  /**
   * Adds the time since the last call to the ages, and removes the entries that are old enough. `lacking`: the names of
   * the data that the copy on this peer lacks. Their entries do not age, because a sleeping service never fails.
   */
  async count(nowMs: number, lacking: readonly string[] = []): Promise<void> {
    const passedMs = this.#failing === undefined ? 0 : nowMs - this.#countedMs;
    const failed = [...this.#failedSinceCount, ...lacking];
    this.#countedMs = nowMs;
    this.#failedSinceCount.clear();
    for (const name of this.#failing ?? []) this.#failedSinceCount.add(name);

    const before = this.#readAges();
    const ages = this.#entries().map((entry) => {
      const hasFailed = failed.some((name) => entry.startsWith(`.${name}.`, entry.indexOf('.')));
      const ageMs = before[entry];
      return [entry, typeof ageMs === 'number' ? ageMs + (hasFailed ? 0 : passedMs) : 0] as const;
    });

    const kept = ages.filter(([, ageMs]) => ageMs <= replacedKeptMs);
    for (const one of ages) if (!kept.includes(one)) await remove(join(this.#parent, one[0]));
    this.#writeAges(Object.fromEntries(kept));
  }

  /** Removes the entries of deleted data, and what an interrupted removal has left. */
  async removeDeleted(ids: readonly string[]): Promise<void> {
    for (const entry of this.#entries())
      if (entry.startsWith(removedName) || ids.some((id) => entry.endsWith(`.${id}`)))
        await remove(join(this.#parent, entry));
  }

  #entries(): readonly string[] {
    return (attempt(() => readdirSync(this.#parent)) ?? []).filter((name) => name !== agesName);
  }

  #readAges(): Readonly<Record<string, unknown>> {
    return attempt(() => JSON.parse(readFileSync(join(this.#parent, agesName), 'utf8'))) ?? {};
  }

  #writeAges(ages: Readonly<Record<string, number>>): void {
    const file = join(this.#parent, agesName);

    attempt(() =>
      Object.keys(ages).length === 0 ? rmSync(file, { force: true }) : writeFileSync(file, JSON.stringify(ages)),
    );
  }
}
