import { type Majors, type TaggedImage, versionOf } from '../../../apps/hosting/index.ts';
import { versionTagsMax } from './limits.ts';
import { digestIfAny, type Registry } from './registry.ts';

interface NumberedTag {
  readonly tag: string;
  readonly numbers: readonly number[];
}

/** Finds the major versions behind a tag such as `latest`, by the numbered tags with the same digests. */
export class TagMajors {
  readonly #registry: Registry;
  readonly #known: Map<string, number | null>;

  constructor(registry: Registry, known: Majors) {
    this.#registry = registry;
    this.#known = new Map(Object.entries(known));
  }

  /** Returns what is to be remembered of some digests. After a rebuild no tag shows their version any more. */
  of(digests: readonly string[]): Majors {
    return Object.fromEntries([...this.#known].filter(([digest]) => digests.includes(digest)));
  }

  /** Returns a clause if the step between two digests may cross into another major. Without `to` it only notes `from`. */
  async doubtAbout(image: TaggedImage, from: string, to: string | undefined): Promise<string | undefined> {
    if (to === undefined && this.#known.has(from)) return undefined;

    const tags = await this.#numberedTagsOf(image);
    const before = this.#known.get(from) ?? (await this.#majorOf(from, image, tags));
    this.#known.set(from, before ?? null);

    const after = to === undefined ? undefined : await this.#majorOf(to, image, tags);
    if (after === undefined || after === before) return undefined;
    if (before !== undefined) return `it has gone from the major version ${before} to ${after}`;

    const isOnlyMajor = tags.every(({ numbers }) => numbers[0] === after);
    return isOnlyMajor ? undefined : `it has the major version ${after}, and no tag shows that of the running image`;
  }

  /** The newest come first. */
  async #numberedTagsOf({ repository, tag }: TaggedImage): Promise<readonly NumberedTag[]> {
    const numbered = (await this.#registry.tags(repository)).flatMap((one) => {
      const { numbers = [], suffix } = versionOf(one) ?? {};
      return numbers.length > 1 && (suffix === '' || suffix === `-${tag}`) ? { tag: one, numbers } : [];
    });

    return numbered.sort((a, b) => b.numbers.map((n, i) => n - (a.numbers[i] ?? 0)).find(Boolean) ?? 0);
  }

  async #majorOf(
    digest: string,
    { repository }: TaggedImage,
    tags: readonly NumberedTag[],
  ): Promise<number | undefined> {
    for (const { tag, numbers } of tags.slice(0, versionTagsMax))
      if ((await digestIfAny(this.#registry, `${repository}:${tag}`)) === digest) return numbers[0];

    return undefined;
  }
}
