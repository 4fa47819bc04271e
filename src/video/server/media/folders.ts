import { readdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { makePassage, makePrivate, remove, removedName } from '../../../apps/runner/index.ts';
import { usableSpaceIn } from '../../../foundation/base/index.ts';
import { reservedDiskBytes } from '../limits.ts';

/** Returns the folders for the segments of files, for uploads, and for the home folders of ffmpeg. */
export function videoFolders(apps: string): {
  readonly media: string;
  readonly uploads: string;
  readonly homes: string;
} {
  const video = join(apps, 'video');
  return { media: join(video, 'media'), uploads: join(video, 'uploads'), homes: join(video, 'homes') };
}

/** `apps`: the peer's folder for applications. */
export function prepareFolders(apps: string): void {
  for (const folder of ['', 'run', 'releases']) makePassage(join(apps, folder));
  for (const folder of [join(apps, 'video'), ...Object.values(videoFolders(apps))]) makePrivate(folder);
}

/** Removes what a crash has left: the home folders of ffmpeg, and unfinished deletions. */
export function removeLeftovers(apps: string): void {
  const { homes, media } = videoFolders(apps);
  for (const name of readdirSync(homes)) void remove(join(homes, name));
  for (const name of readdirSync(media)) if (name.startsWith(removedName)) void remove(join(media, name));
}

/** Returns the space that video may still use on the disk of a folder. */
export function freeBytesIn(folder: string, reserveBytes = reservedDiskBytes): number {
  return Math.max(0, usableSpaceIn(statfsSync(folder)).freeBytes - reserveBytes);
}

/** Returns the reason for an error of the file system. */
export function storageProblemOf({
  code,
  message,
}: {
  readonly code?: string | undefined;
  readonly message?: string;
}): string {
  if (code !== 'ENOSPC' && code !== 'EDQUOT') return `the peer cannot write the video to its disk (${code ?? message})`;
  return `the disk of the peer is full: video leaves ${reservedDiskBytes / 1024 ** 3} GiB to the store. Free some space`;
}
