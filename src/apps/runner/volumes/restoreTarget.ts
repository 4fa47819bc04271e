import type { FolderRestore, Volume } from '../../hosting/index.ts';
import { hostReserveBytes } from '../blocks/index.ts';
import { trySqlDumps, type VerifiedFiles } from '../folders/index.ts';
import { spaceOf } from '../machine/index.ts';
import type { VolumeUser } from '../workload/index.ts';
import type { VolumeParts } from './mountedVolume.ts';
import { Mount } from './mounts/mount.ts';
import { VolumeFiles } from './volumeFiles.ts';

/** Returns the place of a restore's files within a mounted volume. */
export function restoreTargetIn(
  files: VolumeFiles,
  parts: VolumeParts,
  containers: () => readonly VolumeUser[],
): VerifiedFiles {
  const { context, process } = parts;
  const check = (source: string, signal: AbortSignal): Promise<void> => trySqlDumps(source, containers(), signal);

  async function copyPoint({ pointOf, snapshot }: FolderRestore, parent: string, signal: AbortSignal): Promise<void> {
    const mount = new Mount(process, pointOf as Volume, 'snapshot', snapshot.id);

    try {
      await mount.open();
      await files.copyTo(parent, new VolumeFiles(context, mount).path, signal);
      mount.signal.throwIfAborted();
    } finally {
      await mount.close();
    }
  }

  return {
    prepare: (restore) => files.prepare(restore),
    take: (restore, source, signal) => files.take(restore, source, signal, () => check(source, signal)),
    direct: {
      fill: (restore, signal, write) => files.fill(restore, signal, write),
      copyPoint,
      check,
      hasRoomFor: (bytes) => spaceOf(context.stores).free > bytes + hostReserveBytes.snapshot,
    },
  };
}
