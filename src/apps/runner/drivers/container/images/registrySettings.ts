/** What the files `registries.conf` of the machine say, as far as `skopeo` does not apply it itself. */
import { readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../../../../../foundation/base/index.ts';

/** The place of a repository, such as `example.org/hub/library/postgres`. */
export interface Location {
  readonly name: string;
  readonly isInsecure: boolean;
}

const settingsFolders = ['/etc/containers', join(homedir(), '.config/containers')];

/** Whether `skopeo` would ask a registry itself: the machine has no proxy, no mirror and no blocked registry. */
export function reachesRegistriesDirectly(env = process.env, folders = settingsFolders): boolean {
  if (Object.keys(env).some((name) => /^(https?_proxy|containers_registries_conf)$/i.test(name))) return false;

  return readSettings(folders).every((text) => !/^\s*\[+\s*registr/m.test(text));
}

/** Applies the `location` with the longest `prefix` to a repository. `skopeo` does that for pulls, but not for tags. */
export function locationOf(name: string, folders = settingsFolders): Location {
  const tables = readSettings(folders).flatMap((text) => text.split(/^\s*(?=\[)/m));
  let best = { prefix: '', location: '', isInsecure: false };

  for (const table of tables.filter((text) => /^\[\[\s*registry\s*\]\]/.test(text))) {
    const textOf = (key: string) => new RegExp(`^\\s*${key}\\s*=\\s*["']([^"']+?)/*["']`, 'm').exec(table)?.[1];
    const location = textOf('location');
    const prefix = textOf('prefix') ?? location;
    if (location === undefined || !`${name}/`.startsWith(`${prefix}/`) || prefix!.length < best.prefix.length) continue;

    best = { prefix: prefix!, location, isInsecure: /^\s*insecure\s*=\s*true/m.test(table) };
  }

  return { name: best.location + name.slice(best.prefix.length), isInsecure: best.isInsecure };
}

/** A later text overrides an earlier one. */
function readSettings(folders: readonly string[]): readonly string[] {
  const files = folders.flatMap((folder) => {
    const parts = join(folder, 'registries.conf.d');
    const names = attempt(() => readdirSync(parts).sort()) ?? [];
    return [join(folder, 'registries.conf'), ...names.map((name) => join(parts, name))];
  });

  return files.map((file) => attempt(() => readFileSync(file, 'utf8')) ?? '');
}
