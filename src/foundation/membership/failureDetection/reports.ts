import { assert } from '../../base/index.ts';
import { type Digests, sectionOf } from '../digests.ts';
import { mix } from '../hash.ts';
import type { Report } from '../messages.ts';

/** An observer's finding about its subject: 0 alive, 1 silent, 2 gone. */
export type Finding = 0 | 1 | 2;
export const isThere = 0;
export const isSilent = 1;
export const isGone = 2;

const kinds = 3;

interface Found {
  readonly revision: number;
  /**
   * For the generation of each observer, how often its finding changed, in the order alive, silent, gone, alive again.
   */
  readonly changes: ReadonlyMap<number, number>;
}

/**
 * The findings of all observers about their subjects.
 *
 * Each observer writes one counter that only grows; the counter modulo 3 is the finding. The greater of two counters is
 * the later one, so nothing counts twice, and a withdrawn finding stays withdrawn in whatever order reports arrive.
 * Counters are stored under the observer's generation, so peers with different views, and therefore different
 * observers, still read the same data. All counters belong to one revision of the subject and are cleared by its next
 * revision.
 */
export class Reports {
  readonly #found = new Map<number, Found>();
  readonly #digests: Digests;

  constructor(digests: Digests) {
    this.#digests = digests;
  }

  /** The generations that at least one observer finds silent or gone. */
  get generations(): number[] {
    const isBad = ({ changes }: Found): boolean => [...changes.values()].some((count) => count % kinds !== isThere);
    return [...this.#found].flatMap(([generation, found]) => (isBad(found) ? [generation] : []));
  }

  finding(generation: number, observer: number): Finding {
    return ((this.#found.get(generation)?.changes.get(observer) ?? 0) % kinds) as Finding;
  }

  /** Records the finding of an observer. Returns true if it is new. */
  say(generation: number, revision: number, observer: number, finding: Finding): boolean {
    const said = this.#found.get(generation);
    const known = said !== undefined && said.revision >= revision ? said : undefined;
    if (known === undefined && finding === isThere) return this.clearOlder(generation, revision);

    const before = known?.changes.get(observer) ?? 0;
    if (before % kinds === finding) return false;

    const count = before + ((finding - (before % kinds) + kinds) % kinds);
    assert(count > before, 'MEM-7: an observer says something new with an old number');

    const changes = new Map(known?.changes).set(observer, count);
    this.#put(generation, { revision: known?.revision ?? revision, changes });
    return true;
  }

  /** Merges a report from another peer. Returns true if something in it is new. */
  merge({ generation, revision, words }: Report): boolean {
    const known = this.#found.get(generation);
    if (known !== undefined && known.revision > revision) return false;

    const isSame = known !== undefined && known.revision === revision;
    const changes = new Map(isSame ? known.changes : undefined);
    let isNew = false;
    for (const { observer, changes: count } of words) {
      if (count <= (changes.get(observer) ?? 0)) continue;
      changes.set(observer, count);
      isNew = true;
    }

    if (isNew) this.#put(generation, { revision, changes });
    return isNew;
  }

  /** Clears the findings about older revisions of the subject. Returns true if there were any. */
  clearOlder(generation: number, revision: number): boolean {
    const known = this.#found.get(generation);
    if (known === undefined || known.revision >= revision) return false;
    this.forget(generation);
    return true;
  }

  forget(generation: number): void {
    this.#put(generation, undefined);
  }

  /** A generation ended: removes the findings about it and the findings by it. */
  end(generation: number): void {
    this.forget(generation);
    for (const [subject, { revision, changes }] of this.#found) {
      if (!changes.has(generation)) continue;
      const others = new Map(changes);
      others.delete(generation);
      this.#put(subject, others.size === 0 ? undefined : { revision, changes: others });
    }
  }

  /** The known reports of some sections. */
  within(wanted: ReadonlySet<number>): Report[] {
    return [...this.#found.keys()]
      .filter((generation) => wanted.has(sectionOf(generation)))
      .map((generation) => this.report(generation)!);
  }

  report(generation: number): Report | undefined {
    const found = this.#found.get(generation);
    if (found === undefined) return undefined;
    const words = [...found.changes].map(([observer, changes]) => ({ observer, changes }));
    return { generation, revision: found.revision, words };
  }

  #put(generation: number, found: Found | undefined): void {
    const before = this.#found.get(generation);
    if (before !== undefined) this.#digests.xor(generation, digestOf(before));
    if (found === undefined) this.#found.delete(generation);
    else this.#found.set(generation, found);
    if (found !== undefined) this.#digests.xor(generation, digestOf(found));
  }
}

function digestOf({ revision, changes }: Found): number {
  let digest = mix(revision, 0);
  for (const [observer, count] of changes) digest ^= mix(count, observer);
  return digest;
}
