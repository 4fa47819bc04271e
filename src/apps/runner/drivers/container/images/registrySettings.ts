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

interface Rule {
  readonly prefix: string;
  readonly location: string | undefined;
  readonly isInsecure: boolean;
}

const settingsFolders = ['/etc/containers', join(homedir(), '.config/containers')];

/** Whether `skopeo` would ask the registry of a repository itself: the machine has no rule for it, such as a mirror. */
export function isAskedDirectly(name: string, folders = settingsFolders): boolean {
  const hasOldFormat = readSettings(folders).some((text) => /^\s*\[\s*registries\./m.test(text));

  return !hasOldFormat && !process.env['CONTAINERS_REGISTRIES_CONF'] && ruleFor(name, folders) === undefined;
}

/** Applies the `location` of a rule to a repository. `skopeo` does that for pulls, but not for tags. */
export function locationOf(name: string, folders = settingsFolders): Location {
  const { prefix = '', location, isInsecure = false } = ruleFor(name, folders) ?? {};
  const isMoved = location !== undefined && name.startsWith(prefix);

  return { name: isMoved ? location + name.slice(prefix.length) : name, isInsecure };
}

/** Returns the table `[[registry]]` with the longest prefix of a repository. */
function ruleFor(name: string, folders: readonly string[]): Rule | undefined {
  const tables = readSettings(folders).flatMap((text) => text.split(/^\s*(?=\[)/m));
  const rules = tables.filter((text) => /^\[\[\s*registry\s*\]\]/.test(text)).map(ruleIn);

  const host = name.split(/[:/]/)[0]!;
  const applies = ({ prefix }: Rule): boolean =>
    prefix.startsWith('*.') ? host.endsWith(prefix.slice(1)) : `${name}/`.startsWith(`${prefix}/`);

  return rules
    .filter(applies)
    .sort((a, b) => a.prefix.length - b.prefix.length)
    .at(-1);
}

function ruleIn(table: string): Rule {
  const textOf = (key: string) => new RegExp(`^\\s*${key}\\s*=\\s*["']([^"']+?)/*["']`, 'm').exec(table)?.[1];
  const location = textOf('location');

  return { prefix: textOf('prefix') ?? location ?? '', location, isInsecure: /^\s*insecure\s*=\s*true/m.test(table) };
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
