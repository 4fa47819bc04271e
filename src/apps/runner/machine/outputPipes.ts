import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { pipesMsMax } from './limits.ts';

/** The descriptors of standard output and standard error. The caller closes all of them. */
export interface OutputPipes {
  readonly readers: readonly number[];
  readonly writers: readonly number[];
}

/** It is in memory, so a full or stalled disk does not matter. */
const folderPrefix = '/dev/shm/selfman-pipes-';

/**
 * Node gives a child sockets, which Linux cannot open as `/dev/stdout`. Any user can open these pipes that way, and
 * they have no other name. Returns undefined if the machine cannot make them.
 */
export function openOutputPipes(): OutputPipes | undefined {
  const folder = attempt(() => mkdtempSync(folderPrefix));
  if (folder === undefined) return undefined;

  const pipes = attempt(() => openPipesAt([join(folder, 'output'), join(folder, 'errors')]));
  attempt(() => rmSync(folder, { recursive: true }));

  return pipes;
}

function openPipesAt(paths: readonly string[]): OutputPipes {
  execFileSync('mkfifo', ['-m', '666', ...paths], { stdio: 'ignore', timeout: pipesMsMax });

  const readers: number[] = [];
  const writers: number[] = [];

  try {
    for (const path of paths) readers.push(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
    for (const path of paths) writers.push(openSync(path, constants.O_WRONLY));
  } catch (error) {
    for (const descriptor of [...readers, ...writers]) closeSync(descriptor);
    throw error;
  }

  return { readers, writers };
}
