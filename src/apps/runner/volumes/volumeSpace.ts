import { statfsSync, writeFileSync } from 'node:fs';
import type { VolumeState, VolumeUsage } from '../../hosting/index.ts';
import { deviceBytes, hostReserveBytes, sectorBytes } from '../blocks/index.ts';
import type { DataContext } from '../data/index.ts';
import { spaceOf } from '../machine/index.ts';
import {
  fileSystemBytesMin,
  growthFactorMin,
  trimBytesMin,
  trimPauseMs,
  trimRestFactor,
  urgentTrimBytesMin,
} from './limits.ts';
import type { Mount } from './mounts/mount.ts';
import { runScript } from './mounts/shell.ts';
import { roomOf } from './volumeRoom.ts';

interface TakenSpace {
  /** The bytes of this file system on the host. */
  readonly imageBytes: number;
  /** Those of all restore points there. They count as free, because they go before a write fails (POINT-3). */
  readonly pointBytes: number;
}

/** By mount: the bytes that its files have been promised, and that its image does not have yet. */
const promisedBytes = new Map<Mount, number>();

/** A file system is as large as the disk of its primary. So programs that watch the free share see that of the disk. */
export function fileSystemBytesOn(stores: string): number {
  return Math.min(deviceBytes, Math.max(fileSystemBytesMin, spaceOf(stores).total));
}

/**
 * The space of one mounted volume. VOL-11: the file system offers no more than the host has. So it refuses a write
 * itself, where a failure of its device would abort its journal.
 */
export class VolumeSpace {
  readonly #context: DataContext;
  readonly #mount: Mount;
  #reservedBlocks = 0;
  /** The least that the image has had beyond the files, since the last trim has begun. */
  #surplusBytes = trimBytesMin;
  /** The bytes of the files at the last look, and by how much they have shrunk since that trim. */
  #usedBytes = 0;
  #freedBytes = 0;
  /** The target of the last growth. A refused growth is not repeated. */
  #wantedBytes = 0;
  /** Infinity while a trim or a growth runs. */
  #nextWorkMs = 0;
  #restUntilMs = 0;
  #trim: { readonly abort: AbortController; readonly ended: Promise<void> } | undefined;
  #mayTrim = true;
  shortage: VolumeState['shortage'];
  usage: VolumeUsage | undefined;

  constructor(context: DataContext, mount: Mount) {
    this.#context = context;
    this.#mount = mount;

    mount.signal.addEventListener('abort', () => {
      promisedBytes.delete(mount);
      this.#trim?.abort.abort();
    });
  }

  /** `isLimitLifted`: the files may exceed their limit for now. */
  update({ imageBytes, pointBytes }: TakenSpace, limitBytes: number | undefined, isLimitLifted: boolean): void {
    const { settings, folder } = this.#mount;
    const { blocks, bfree, files, ffree } = statfsSync(folder.base);
    const usedBytes = (blocks - bfree) * sectorBytes;
    const preallocatedBytes = Math.max(0, usedBytes - imageBytes);
    promisedBytes.set(this.#mount, preallocatedBytes);

    const promised = [...promisedBytes.values()].reduce((sum, bytes) => sum + bytes, 0);
    const hostBytes = spaceOf(this.#context.stores).free + pointBytes;
    const diskRoomBytes = Math.max(0, hostBytes - hostReserveBytes.files - promised);
    this.usage = { usedBytes, preallocatedBytes, diskRoomBytes, limitBytes, inodes: files, freeInodes: ffree };

    const room = roomOf(this.usage, bfree * sectorBytes, isLimitLifted);
    // An earlier mount may have left free space that it has not returned.
    if (room.shortage === 'disk' && this.shortage !== 'disk') this.#freedBytes += urgentTrimBytesMin;
    this.shortage = room.shortage;

    const reservedBlocks = bfree - Math.floor(room.bytes / sectorBytes);
    if (reservedBlocks !== this.#reservedBlocks) writeFileSync(`${settings}/reserved_clusters`, String(reservedBlocks));
    this.#reservedBlocks = reservedBlocks;

    if (performance.now() >= this.#nextWorkMs) this.#growIfDue(blocks * sectorBytes);
    this.#trimIfDue(imageBytes, usedBytes, this.#mayTrim && performance.now() >= this.#nextWorkMs);
  }

  /** A snapshot would have to keep all blocks that a trim frees. So an interrupted trim is repeated afterwards. */
  async withoutTrims<T>(work: () => Promise<T>): Promise<T> {
    this.#mayTrim = false;
    if (this.#nextWorkMs === Number.POSITIVE_INFINITY) this.#freedBytes += trimBytesMin;

    this.#trim?.abort.abort();
    await this.#trim?.ended;

    return work().finally(() => void (this.#mayTrim = true));
  }

  /** Without `CAP_SYS_RESOURCE` the kernel refuses. Growing it unmounted would not survive a crash. */
  #growIfDue(presentBytes: number): void {
    const bytes = fileSystemBytesOn(this.#context.stores);
    if (bytes < growthFactorMin * Math.max(presentBytes, this.#wantedBytes)) return;

    this.#wantedBytes = bytes;
    void this.#run(`resize2fs "$device" ${Math.floor(bytes / sectorBytes)}`);
  }

  /** Files that come and go between two looks show only in the surplus. */
  #trimIfDue(imageBytes: number, usedBytes: number, isPossible: boolean): void {
    const surplusBytes = Math.max(0, imageBytes - usedBytes);
    this.#surplusBytes = Math.min(surplusBytes, this.#surplusBytes);
    this.#freedBytes += Math.max(0, this.#usedBytes - usedBytes);
    this.#usedBytes = usedBytes;

    const newBytes = Math.max(this.#freedBytes, surplusBytes - this.#surplusBytes);
    const isUrgent = this.shortage === 'disk' && newBytes >= urgentTrimBytesMin;
    const isDue = newBytes >= trimBytesMin && performance.now() >= this.#restUntilMs;
    if (!isPossible || !(isUrgent || isDue)) return;

    this.#surplusBytes = surplusBytes;
    this.#freedBytes = 0;

    const abort = new AbortController();
    this.#trim = { abort, ended: this.#run('sync --file-system .; fstrim .', abort.signal) };
  }

  /** The shell stands in the file system, so the device stays that one's. */
  async #run(script: string, signal = this.#mount.signal): Promise<void> {
    const variables = { base: this.#mount.folder.base, device: this.#mount.devicePath };
    const beganMs = performance.now();
    this.#nextWorkMs = Number.POSITIVE_INFINITY;

    await runScript(this.#context.machine, `cd "$base/lost+found"; ${script}`, variables, signal).catch(
      () => undefined,
    );

    const endedMs = performance.now();
    this.#nextWorkMs = endedMs + trimPauseMs;
    this.#restUntilMs = endedMs + trimRestFactor * (endedMs - beganMs);
  }
}
