import { mkdir, readdir, rm } from 'node:fs/promises';
import { publish } from '../../../../foundation/disk/index.ts';
import { handOver } from '../../machine/index.ts';
import { chainsIn, lastSegmentOf, readNote, segmentsIn, writeNote } from './backupChains.ts';
import { removeOldBackups } from './retention.ts';
import { makeSegmentsSparse } from './sparseSegments.ts';
import { joinTar } from './tarPieces.ts';
import { unpackBackup } from './unpacking.ts';

/** All operations on chains. The runner calls them itself only for its own disk, and otherwise through a `FileProcess`. */
export const chainFiles = {
  chainsIn,
  handOver,
  joinTar,
  lastSegmentOf,
  makeSegmentsSparse,
  mkdir,
  readdir,
  readNote,
  removeOldBackups,
  publish,
  rm,
  segmentsIn,
  unpackBackup,
  writeNote,
};

export type ChainFiles = typeof chainFiles;
