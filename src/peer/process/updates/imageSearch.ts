/** Finds newer images in registries. */
import {
  defaultTag,
  imageVersionOf,
  isWithin,
  laterTags,
  type Release,
  stepBetween,
  type TaggedImage,
  taggedImageOf,
  versionOf,
} from '../../../apps/hosting/index.ts';
import { isImageDatabase } from '../../../apps/hosting/service/index.ts';
import type { Reach } from '../../../management/autopilot/index.ts';
import type { Announcement, ImageChange, ImageVersion } from '../../../management/httpApi/index.ts';
import { ceilingTagsMax, versionTagsMax } from './limits.ts';

/** `tags` and `digest` throw if the registry does not answer. `knownDigest` never counts as a pull. */
export interface Registry {
  tags(repository: string): Promise<readonly string[]>;
  digest(reference: string): Promise<string>;
  knownDigest(reference: string): Promise<string | undefined>;
}

export interface Findings {
  /** One list for each group of services that has newer images. */
  readonly found: readonly (readonly ImageChange[])[];
  readonly announcements: readonly Announcement[];
  /** The services about which nothing is known, and why. */
  readonly failures: readonly { readonly services: readonly string[]; readonly problem: string }[];
}

interface Member extends TaggedImage {
  readonly service: string;
  readonly version: ImageVersion;
  readonly isDatabase: boolean;
}

/** The members have one tag. */
type Group = readonly [Member, ...Member[]];

/** The tag to which a group goes, and one that is only announced. */
interface Choice {
  readonly tag: string;
  readonly passed?: { readonly tag: string; readonly reason: string } | undefined;
}

export async function findUpdates(
  release: Pick<Release, 'services'>,
  reach: Reach,
  registry: Registry,
): Promise<Findings> {
  const found: (readonly ImageChange[])[] = [];
  const announcements: Announcement[] = [];
  const failures: Findings['failures'][number][] = [];

  for (const group of groupsIn(release)) {
    try {
      const { changes, passed } = await search(group, reach, registry);
      if (changes.length > 0) found.push(changes);

      const { service, repository } = group[0];
      if (passed !== undefined)
        announcements.push({ service, reference: `${repository}:${passed.tag}`, reason: passed.reason });
    } catch (error) {
      failures.push({ services: group.map(({ service }) => service), problem: (error as Error).message });
    }
  }

  return { found, announcements, failures };
}

/** Services move together if they have the same image, or the same exact version of images of one maker. */
function groupsIn({ services }: Pick<Release, 'services'>): readonly Group[] {
  const groups = new Map<string, Group>();

  for (const service of services) {
    const version = imageVersionOf(service);
    if (version === undefined) continue;

    const { repository, tag } = taggedImageOf(version.reference)!;
    const maker = /^(.*\/)?(?!library\/|localhost\/)[^/.:]+\/(?=[^/]+$)/.exec(repository)?.[0];
    const isShared = maker !== undefined && (versionOf(tag)?.numbers.length ?? 0) > 2;
    const key = `${isShared ? maker : repository} ${tag}`;

    const member = { service: service.name, repository, tag, version, isDatabase: isImageDatabase(service) };
    const known = groups.get(key);
    groups.set(key, known === undefined ? [member] : [...known, member]);
  }

  return [...groups.values()];
}

async function search(group: Group, reach: Reach, registry: Registry) {
  const [first] = group;
  const hasVersion = versionOf(first.tag) !== undefined;
  const { tag, passed } = hasVersion ? await chooseTag(group, reach, registry) : { tag: first.tag, passed: undefined };

  const changes: ImageChange[] = [];
  for (const { service, repository, version: from } of group) {
    const reference = tag === first.tag ? from.reference : `${repository}:${tag}`;
    const to = { reference, digest: await registry.digest(reference) };
    if (to.reference !== from.reference || to.digest !== from.digest) changes.push({ service, from, to });
  }

  const major = hasVersion || changes.length === 0 ? undefined : await majorBehind(first, changes[0]!, registry);
  return major === undefined ? { changes, passed } : { changes: [], passed: { tag, reason: major } };
}

async function chooseTag(group: Group, reach: Reach, registry: Registry): Promise<Choice> {
  const { tag, repository, isDatabase } = group[0];
  const lists: (readonly string[])[] = [];
  for (const member of group) lists.push(await registry.tags(member.repository));

  const later = laterTags(tag, lists[0]!);
  const allowed = later.filter((one) => isWithin(isDatabase && reach === 'patch' ? 'minor' : reach, tag, one));
  const common = allowed.filter((one) => lists.every((tags) => tags.includes(one)));
  const mayBeAhead = common.length > 0 && versionOf(tag)!.suffix === '' && lists[0]!.includes(defaultTag);
  const ceiling = mayBeAhead
    ? await tagOfLatest(repository, [...common.slice(0, ceilingTagsMax), tag], registry)
    : undefined;
  const chosen = ceiling ?? common[0] ?? tag;

  const [newest] = later;
  if (newest === undefined || newest === chosen) return { tag: chosen };

  const step = stepBetween(tag, newest);
  const reason = (): string => {
    if (step === 'major') return 'it is a new major version';
    if (!allowed.includes(newest)) return `it is a new ${step} version, and the reach in the policy is ${reach}`;

    return common.includes(newest)
      ? `it is ahead of ${defaultTag}, as a test build is`
      : 'another service lacks that version';
  };
  return { tag: chosen, passed: { tag: newest, reason: reason() } };
}

/** Returns the one of some tags to which `latest` leads. */
async function tagOfLatest(
  repository: string,
  tags: readonly string[],
  registry: Registry,
): Promise<string | undefined> {
  const latest = await registry.knownDigest(`${repository}:${defaultTag}`);

  for (const tag of latest === undefined ? [] : tags)
    if ((await registry.knownDigest(`${repository}:${tag}`)) === latest) return tag;

  return undefined;
}

/** Returns a clause if a tag without a version has gone to another major, as far as the numbered tags show that. */
async function majorBehind(
  { repository, tag }: Member,
  { from, to }: ImageChange,
  registry: Registry,
): Promise<string | undefined> {
  const versions = (await registry.tags(repository)).flatMap((one) => {
    const { numbers = [], suffix } = versionOf(one) ?? {};
    return numbers.length > 1 && (suffix === '' || suffix === `-${tag}`) ? { tag: one, numbers } : [];
  });
  const newestFirst = versions.sort((a, b) => b.numbers.map((n, i) => n - (a.numbers[i] ?? 0)).find(Boolean) ?? 0);

  const majors = new Map<string | undefined, number>();
  for (const { tag: one, numbers } of newestFirst.slice(0, versionTagsMax)) {
    majors.set(await registry.knownDigest(`${repository}:${one}`), numbers[0]!);
    if (majors.has(from.digest) && majors.has(to.digest)) break;
  }

  const [before, after] = [from, to].map(({ digest }) => majors.get(digest));
  const isMajor = before !== undefined && after !== undefined && before !== after;
  return isMajor ? `it has gone from the major version ${before} to ${after}` : undefined;
}
