import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';
import { containerIdCount } from '../../machine/index.ts';
import { userFileBytesMax } from './limits.ts';

const linksMax = 40;

/** The IDs are those within the container. */
export interface ContainerUser {
  readonly uid: number;
  readonly gid: number;
  readonly additionalGids: readonly number[];
  readonly home: string;
}

/** Follows links as if `root` were the root of the file system. Undefined if there is no such file. The tree must be at rest. */
export function resolveIn(root: string, path: string): string | undefined {
  const pending = path.split('/');
  let resolved = '/';

  for (let links = 0; pending.length > 0;) {
    const next = join(resolved, pending.shift()!);
    const stats = attempt(() => lstatSync(join(root, next)));
    if (stats === undefined || links > linksMax) return undefined;
    if (!stats.isSymbolicLink()) {
      resolved = next;
      continue;
    }

    const target = readlinkSync(join(root, next));
    if (target.startsWith('/')) resolved = '/';
    pending.unshift(...target.split('/'));
    links++;
  }

  return join(root, resolved);
}

/** Looks `USER[:GROUP]` up as Docker does. Throws for a name that the image lacks. */
export function userIn(rootfs: string, text: string, extraGroups: readonly string[] = []): ContainerUser {
  const [given, group] = text.split(':');
  const user = given || '0';
  const groups = rowsOf(rootfs, '/etc/group');
  const row = rowsOf(rootfs, '/etc/passwd').find(([name, , id]) => name === user || id === user);
  const [name, , uid = user, gid = '0', , home] = row ?? [];

  const groupIdOf = (wanted: string): number => idOf('group', groups.find(([one]) => one === wanted)?.[2] ?? wanted);
  const memberships = group || !name ? [] : groups.filter(([, , , members]) => members?.split(',').includes(name));
  const primary = groupIdOf(group || gid);

  return {
    uid: idOf('user', uid),
    gid: primary,
    additionalGids: [primary, ...[...memberships.map(([one]) => one!), ...extraGroups].map(groupIdOf)],
    home: home || '/',
  };
}

function idOf(kind: 'user' | 'group', text: string): number {
  if (text === 'root') return 0;
  if (!/^\d+$/.test(text)) throw new Error(`its image has no ${kind} ${text}`);
  if (Number(text) >= containerIdCount) throw new Error(`the ${kind} ID ${text} is above ${containerIdCount - 1}`);

  return Number(text);
}

function rowsOf(rootfs: string, path: string): readonly (readonly string[])[] {
  const file = resolveIn(rootfs, path);
  if (file === undefined) return [];

  const stats = lstatSync(file);
  const text = stats.isFile() && stats.size <= userFileBytesMax ? readFileSync(file, 'utf8') : '';
  return text.split('\n').map((line) => line.split(':'));
}
