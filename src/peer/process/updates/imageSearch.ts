/** Finds newer images in registries. */
import {
  defaultTag,
  imageVersionOf,
  isWithin,
  laterTags,
  type Majors,
  type Release,
  stepBetween,
  type TaggedImage,
  taggedImageOf,
  versionOf,
} from '../../../apps/hosting/index.ts';
import { isImageDatabase } from '../../../apps/hosting/service/index.ts';
import type { Reach } from '../../../management/autopilot/index.ts';
import type { Announcement, ImageChange, ImageVersion } from '../../../management/httpApi/index.ts';
import { ceilingTagsMax } from './limits.ts';
import { digestIfAny, type Registry } from './registry.ts';
import { TagMajors } from './tagMajors.ts';

export interface Findings {
  /** One list for each group of services that has newer images. */
  readonly found: readonly (readonly ImageChange[])[];
  readonly announcements: readonly Announcement[];
  readonly majors: Majors;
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
  known: Majors = {},
): Promise<Findings> {
  const majors = new TagMajors(registry, known);
  const found: (readonly ImageChange[])[] = [];
  const announcements: Announcement[] = [];
  const failures: Findings['failures'][number][] = [];

  for (const group of groupsIn(release)) {
    try {
      const { changes, passed } = await search(group, reach, registry, majors);
      if (changes.length > 0) found.push(changes);

      const { service, repository } = group[0];
      if (passed !== undefined)
        announcements.push({ service, reference: `${repository}:${passed.tag}`, reason: passed.reason });
    } catch (error) {
      failures.push({ services: group.map(({ service }) => service), problem: (error as Error).message });
    }
  }

  const digests = release.services.flatMap((service) => imageVersionOf(service)?.digest ?? []);
  return { found, announcements, failures, majors: majors.of(digests) };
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

async function search(group: Group, reach: Reach, registry: Registry, majors: TagMajors) {
  const [first] = group;
  const hasVersion = versionOf(first.tag) !== undefined;
  const { tag, passed } = hasVersion ? await chooseTag(group, reach, registry) : { tag: first.tag, passed: undefined };

  const changes: ImageChange[] = [];
  for (const { service, repository, version: from } of group) {
    const reference = tag === first.tag ? from.reference : `${repository}:${tag}`;
    const to = { reference, digest: await registry.digest(reference) };
    if (to.reference !== from.reference || to.digest !== from.digest) changes.push({ service, from, to });
  }

  const major = hasVersion ? undefined : await majors.doubtAbout(first, first.version.digest, changes[0]?.to.digest);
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
  const latest = await digestIfAny(registry, `${repository}:${defaultTag}`);

  for (const tag of latest === undefined ? [] : tags)
    if ((await digestIfAny(registry, `${repository}:${tag}`)) === latest) return tag;

  return undefined;
}
