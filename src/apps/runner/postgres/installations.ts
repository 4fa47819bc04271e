import { execFile } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { type InstalledExtensions, postgresMajorMin, privilegedExtensions } from '../../hosting/index.ts';
import { probeMsMax } from '../machine/index.ts';
import { installationsMs } from './limits.ts';

const programs = ['postgres', 'initdb', 'pg_basebackup', 'pg_receivewal'];

/** The builds of PostgreSQL on this machine. */
export class Installations {
  /** The major version in each folder of programs; 0 if it does not start. */
  readonly #majors = new Map<string, number>();
  #folders: readonly string[] = [];
  /** By the folder of programs. */
  #extensions = new Map<string, readonly string[]>();
  #searched: Promise<unknown> | undefined;
  #searchedMs = Number.NEGATIVE_INFINITY;

  get majors(): readonly number[] {
    const all = this.#folders.map((folder) => this.#majors.get(folder) ?? 0);
    return [...new Set(all)].filter((major) => major >= postgresMajorMin).sort((a, b) => a - b);
  }

  /** The folders of programs, also of those that do not start. Versions that are too old are left out. */
  get folders(): readonly string[] {
    return this.#folders.filter((folder) => (this.#majors.get(folder) || postgresMajorMin) >= postgresMajorMin);
  }

  get extensions(): InstalledExtensions {
    return Object.fromEntries(this.majors.map((major) => [major, this.#extensions.get(this.#find(major)!)!]));
  }

  /** Searches from time to time, so that a new package needs no restart. Only the first search is awaited. */
  search(): Promise<unknown> {
    if (performance.now() - this.#searchedMs > installationsMs) {
      this.#searchedMs = performance.now();
      this.#folders = programFolders();
      this.#extensions = new Map(this.#folders.map((folder) => [folder, extensionsBeside(folder)]));

      const unknown = this.#folders.filter((folder) => !this.#majors.get(folder));
      const search = Promise.all(unknown.map(async (folder) => this.#majors.set(folder, await majorIn(folder))));
      this.#searched ??= search;
    }
    return this.#searched!;
  }

  /** Returns the folder with the programs of a version. Throws if it is not installed. */
  async folderOf(major: number): Promise<string> {
    await this.search();
    const folder = this.#find(major);
    if (folder === undefined) throw new Error(`PostgreSQL ${major} is not installed. Install postgresql-${major}`);
    return folder;
  }

  #find(major: number): string | undefined {
    return this.#folders.find((one) => this.#majors.get(one) === major);
  }
}

/** Returns the privileged extensions whose libraries belong to a folder of programs. `pg_config` is often missing. */
export function extensionsBeside(folder: string): readonly string[] {
  const places = ['../lib', '../lib/postgresql', '../lib64', '../lib64/pgsql', `../../lib/${basename(folder)}`];
  const hasLibrary = (place: string, name: string): boolean =>
    ['so', 'dylib'].some((ending) => existsSync(join(folder, place, `${name}.${ending}`)));

  const place = places.find((one) => hasLibrary(one, 'plpgsql'));
  return privilegedExtensions.filter((name) => place !== undefined && hasLibrary(place, name));
}

/** `SELFMAN_POSTGRES_PATH` replaces the folders of `PATH` and of the distributions. */
function programFolders(): readonly string[] {
  const below = (parent: string, prefix: string): readonly string[] =>
    (attempt(() => readdirSync(parent)) ?? []).flatMap((name) =>
      name.startsWith(prefix) ? [join(parent, name, 'bin'), join(parent, name)] : [],
    );
  const folders = process.env['SELFMAN_POSTGRES_PATH']?.split(delimiter) ?? [
    ...(process.env['PATH'] ?? '').split(delimiter),
    ...[...below('/usr/lib/postgresql', ''), ...below('/usr', 'pgsql-'), ...below('/usr/libexec', 'postgresql')],
  ];
  const real = folders.filter(isAbsolute).flatMap((one) => attempt(() => realpathSync(join(one, 'postgres'))) ?? []);
  return [...new Set(real.map(dirname))].filter((one) => programs.every((name) => existsSync(join(one, name))));
}

function majorIn(folder: string): Promise<number> {
  return new Promise((resolve) =>
    execFile(join(folder, 'postgres'), ['--version'], { timeout: probeMsMax }, (_error, output) =>
      resolve(Number(/\(PostgreSQL\) (\d+)/.exec(output)?.[1] ?? 0)),
    ),
  );
}
