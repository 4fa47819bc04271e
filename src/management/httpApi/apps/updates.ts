/** An image by the reference with its tag, and by its digest in the registry. */
export interface ImageVersion {
  readonly reference: string;
  readonly digest: string;
}

export interface ImageChange {
  readonly service: string;
  readonly from: ImageVersion;
  readonly to: ImageVersion;
}

/** The result of a rehearsal. `unknown`: it has proved nothing. */
export interface RehearsalReport {
  readonly outcome: 'passed' | 'failed' | 'unknown';
  /** A clause: what was compared, or why it has not passed. */
  readonly reason: string;
  /** In milliseconds since 1970. */
  readonly atMs: number;
  /** The live release that it began with. */
  readonly release: number;
  /** The time until the new release was ready, with its migrations. Missing if it never was. */
  readonly startMs?: number | undefined;
  /** The last lines of the new release. Only for logins that may read logs. */
  readonly output?: readonly string[] | undefined;
}

/** Newer images for services that share a version. */
export interface UpdateReport {
  readonly changes: readonly ImageChange[];
  /** `available`: the loop does not apply it. `due`: it does in the next window. */
  readonly state: 'available' | 'waiting' | 'due' | 'rehearsing' | 'applying' | 'blocked' | 'rejected';
  /** A clause about that state. */
  readonly reason: string;
  /** Since when the services have been behind, and the end of the waiting period, in milliseconds since 1970. */
  readonly behindSinceMs: number;
  readonly dueMs: number;
  readonly rehearsal?: RehearsalReport | undefined;
  /** That rehearsal has passed, and still counts. */
  readonly isRehearsed: boolean;
}

/** A newer version that is not offered. `reason` is a clause. */
export interface Announcement {
  readonly service: string;
  readonly reference: string;
  readonly reason: string;
}

/** The images of an application, as `/updates` shows them. */
export interface AppUpdatesReport {
  readonly app: string;
  readonly mode: 'act' | 'advise' | 'off';
  /** When its registries were last asked; missing if not since its images have changed. */
  readonly checkedMs?: number | undefined;
  /** Why some of them gave no answer. */
  readonly problem?: string | undefined;
  readonly updates: readonly UpdateReport[];
  readonly announcements: readonly Announcement[];
  /** The sentences about its last update, and their time. */
  readonly last?: { readonly text: string; readonly atMs: number } | undefined;
}

const shownDigits = 12;

/** Returns the tags, and the starts of the digests if the tag stays. */
export function versionsOf({ from, to }: Pick<ImageChange, 'from' | 'to'>): readonly [from: string, to: string] {
  const textOf = ({ reference, digest }: ImageVersion): string => {
    const name = reference.split('/').at(-1)!;
    return from.reference === to.reference ? `${name}@${digest.replace('sha256:', '').slice(0, shownDigits)}` : name;
  };

  return [textOf(from), textOf(to)];
}

/** Returns words such as `from gitea:1.24.6 to gitea:1.24.7`. */
export function textOfChanges(changes: readonly ImageChange[]): string {
  const texts = changes.map(versionsOf).map(([from, to]) => `from ${from} to ${to}`);

  return [...new Set(texts)].join(', and ');
}

export function noImagesText(app: string): string {
  return `${app} is no live application with an image that follows a tag. A preview, a build and a digest get no updates`;
}

/** The start of the problem of a rehearsal that has proved nothing. */
export const unknownResult = 'its result is unknown';

/** Ends a rehearsal early. The live release then has the new digest. */
export const sameImageText = 'the new digest has the same image for this architecture';
