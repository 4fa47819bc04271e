/** The versions in the tags of images. */
import type { Reach } from '../../../management/autopilot/index.ts';

export interface TaggedImage {
  /** As the file writes it. */
  readonly repository: string;
  readonly tag: string;
}

/** `v1.2.3-alpine` has the prefix `v` and the suffix `-alpine`. */
export interface Version {
  readonly prefix: string;
  readonly numbers: readonly number[];
  readonly suffix: string;
}

export const defaultTag = 'latest';

/** The number of a build at the end of a suffix, as in `-ls123` and `-debian-12-r3`. */
const buildPattern = /-(ls|r)(\d{1,9})$/;

/** Returns undefined for a reference with a digest, which never moves. */
export function taggedImageOf(reference: string): TaggedImage | undefined {
  if (reference.includes('@')) return undefined;

  const [, repository = '', tag = defaultTag] = /^(.*?)(?::([^:/]+))?$/s.exec(reference)!;
  return { repository, tag };
}

/** Returns undefined for a tag such as `latest`, or the hash of a commit. */
export function versionOf(tag: string): Version | undefined {
  const [, prefix = '', numbers, suffix = ''] = /^(v?)(\d{1,14}(?:\.\d{1,14}){0,4})([-_].*)?$/.exec(tag) ?? [];

  return numbers === undefined ? undefined : { prefix, numbers: numbers.split('.').map(Number), suffix };
}

/** Returns a positive number if `a` is later. Undefined if they have different forms, as a test build or a variant has. */
export function compareTags(a: string, b: string): number | undefined {
  const [first, second] = [a, b].map(versionOf);
  if (first === undefined || second === undefined) return undefined;

  const formOf = ({ prefix, numbers, suffix }: Version): string =>
    `${prefix}${numbers.length}${suffix.replace(buildPattern, '-$1#')}`;
  if (formOf(first) !== formOf(second)) return undefined;

  const [own, other] = [first, second].map(({ numbers, suffix }) => [
    ...numbers,
    Number(buildPattern.exec(suffix)?.[2] ?? 0),
  ]);
  return own!.map((number, i) => number - other![i]!).find((difference) => difference !== 0) ?? 0;
}

/** Returns the later tags of the same form, the latest first. */
export function laterTags(tag: string, all: readonly string[]): readonly string[] {
  return all.filter((one) => (compareTags(one, tag) ?? 0) > 0).sort((a, b) => compareTags(b, a)!);
}

/** Returns the kind of the step between two tags of one form. */
export function stepBetween(from: string, to: string): 'major' | Exclude<Reach, 'digest'> {
  const [a, b] = [from, to].map((tag) => versionOf(tag)!.numbers) as [number[], number[]];

  return a[0] !== b[0] ? 'major' : a[1] !== b[1] ? 'minor' : 'patch';
}

export function isWithin(reach: Reach, from: string, to: string): boolean {
  const step = stepBetween(from, to);

  return step === reach || (step === 'patch' && reach === 'minor');
}
