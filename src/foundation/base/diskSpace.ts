/** The fields of `statfs`. */
interface FileSystemCounts {
  readonly bsize: number;
  readonly blocks: number;
  readonly bfree: number;
  readonly bavail: number;
  /** All inodes, and the free ones. Btrfs and some others have no fixed number, and report 0. */
  readonly files: number;
  readonly ffree: number;
}

/** The space of a disk. Blocks that are reserved for root are neither used nor free. */
export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/** Returns the space for new files. A disk without inodes is full, so no larger share is free than that of the inodes. */
export function usableSpaceIn({ bsize, blocks, bfree, bavail, files, ffree }: FileSystemCounts): DiskSpace {
  const totalBytes = (blocks - bfree + bavail) * bsize;
  const inodeShare = files > 0 ? ffree / files : 1;

  return { totalBytes, freeBytes: Math.min(bavail * bsize, Math.floor(totalBytes * inodeShare)) };
}
