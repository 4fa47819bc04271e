import { constants, existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { type FileHandle, lstat, open, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { appNamePattern } from '../../../apps/hosting/document/index.ts';
import { remove } from '../../../apps/runner/index.ts';
import { attempt } from '../../../foundation/base/index.ts';
import type { LogReport } from '../../../management/httpApi/index.ts';
import { logPieceBytes } from '../core/limits.ts';

/** Names of instances and runs, as in the names of their folders. */
const idPattern = /^[\w@:.-]+$/;
const lineFeed = 10;
const readFlags = constants.O_RDONLY | constants.O_NOFOLLOW;

/** The logs on this machine: of instances and runs that go on, and of those that have ended. */
export class InstanceLogs {
  readonly #folder: string;

  /** `folder` has a folder for each of them. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Undefined if there is none. */
  read(app: string, id: string): Buffer | undefined {
    if (!appNamePattern.test(app) || !idPattern.test(id)) return undefined;
    const file = this.#fileOf(app, id);
    return lstatSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file) : undefined;
  }

  /** Lists the logs of an application. `lines`: the number of last lines that are wanted of each. */
  async list(app: string, lines: number): Promise<readonly LogReport[]> {
    const names = await readdir(this.#folder).catch(() => []);
    const ids = idsOf(app, names);
    // One that is removed meanwhile is left out.
    const reports = await Promise.all(ids.map((id) => this.#report(app, id, lines).catch(() => undefined)));
    return reports.filter((one) => one !== undefined);
  }

  /** The names are free at once, so an instance that begins afterwards keeps its log. */
  removeAllOf(app: string): void {
    const names = attempt(() => readdirSync(this.#folder)) ?? [];
    const files = idsOf(app, names).map((id) => this.#fileOf(app, id));

    for (const file of files.filter(existsSync)) void remove(dirname(file));
  }

  #fileOf(app: string, id: string): string {
    return join(this.#folder, `${app}.${id}`, 'log');
  }

  async #report(app: string, id: string, lines: number): Promise<LogReport | undefined> {
    const path = this.#fileOf(app, id);
    const found = await lstat(path);
    if (!found.isFile()) return undefined;

    const file = await open(path, readFlags);
    try {
      return { id, bytes: found.size, atMs: found.mtimeMs, from: await beginOf(file, found.size, lines) };
    } finally {
      await file.close();
    }
  }
}

function idsOf(app: string, names: readonly string[]): readonly string[] {
  return names.filter((name) => name.startsWith(`${app}.`)).map((name) => name.slice(app.length + 1));
}

/** Where the last lines of a file begin. */
async function beginOf(file: FileHandle, bytes: number, lines: number): Promise<number> {
  if (!(lines > 0)) return bytes;

  const piece = Buffer.alloc(logPieceBytes);
  let left = lines;
  // No line begins after the end of the last one.
  for (let end = bytes - 1; end > 0; end -= logPieceBytes) {
    const from = Math.max(0, end - logPieceBytes);
    await file.read(piece, 0, end - from, from);
    for (let at = end - from - 1; at >= 0; at--) if (piece[at] === lineFeed && --left === 0) return from + at + 1;
  }

  return 0;
}
