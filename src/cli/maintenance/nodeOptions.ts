import { readFileSync, statSync } from 'node:fs';
import type { NodeSource } from '../../management/httpApi/index.ts';
import { checksumsBytesMax, isMirror, pinnedChecksums } from '../../peer/server/index.ts';
import { Exit } from '../core/exit.ts';

export interface NodeFlags {
  readonly nodeMirror: string;
  readonly nodeChecksums?: string;
}

export function nodeSourceOf({ nodeMirror: mirror, nodeChecksums: file }: NodeFlags): NodeSource {
  if (!isMirror(mirror)) throw new Exit(2, 'Invalid --node-mirror. Use an http or https URL.');
  if (file === undefined) return { mirror, checksums: pinnedChecksums };

  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile() || stats.size === 0 || stats.size > checksumsBytesMax)
    throw new Exit(2, `Invalid --node-checksums: ${file}. Give the SHASUMS256.txt of a release of Node.`);

  return { mirror, checksums: readFileSync(file, 'utf8') };
}
