import { existsSync, readdirSync, readFileSync, renameSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { attempt } from '../../../base/index.ts';
import { remove, removedName } from '../../instance/removal.ts';
import { nobodyUid } from '../../isolation/launcher.ts';
import { diskReserveBytes, oldLineageMs } from '../../limits.ts';
import { renameDurably, replaceFile, spaceOf } from '../storeFolder.ts';
import type { PostgresHome } from './postgresHome.ts';
import { roleOf, superuser } from './settings.ts';

/** A data directory gets the name of its lineage only when it is complete. */
const draftName = 'draft';
const replacedSuffix = '.replaced';

/** Creates a new database with the role of its application. */
export async function createDirectory(home: PostgresHome, lineage: string, signal: AbortSignal): Promise<void> {
  const draft = home.pathOf(draftName);
  await remove(draft);
  await home.folder.prepare(home.uid && nobodyUid);

  // Other collations differ between versions of the C library, and would corrupt the indexes of standbys.
  const locale = ['--encoding=UTF8', '--locale=C.UTF-8', '--lc-collate=C'];
  const initdb = ['initdb', '-D', draft, '-U', superuser, '--auth=trust', '--data-checksums', ...locale];
  await home.run(initdb, { isNobody: true }, signal);

  const role = `"${roleOf(home.name)}"`;
  const input = Readable.from([`create role ${role} login\ncreate database ${role} owner ${role}\n`]);
  const single = ['postgres', '--single', '-D', draft, '-c', 'exit_on_error=on', 'postgres'];
  await home.run(single, { input, isNobody: true }, signal);
  await renameDurably(draft, home.pathOf(lineage));
}

/** Copies the primary. An earlier copy stays beside it until `tidyDirectories`. `login`: variables for the gate. */
export async function copyDirectory(
  home: PostgresHome,
  {
    lineage,
    bytes,
    login,
  }: { readonly lineage: string; readonly bytes: number; readonly login: Record<string, string> },
  signal: AbortSignal,
): Promise<void> {
  const draft = home.pathOf(draftName);
  const path = home.pathOf(lineage);
  await remove(draft);
  await home.folder.prepare(home.uid);
  if (spaceOf(home.folder.base).free < bytes + diskReserveBytes) throw new Error('the disk has no room for a copy');

  try {
    const words = ['pg_basebackup', '-D', draft, '--checkpoint=fast', '--no-manifest', '--no-password'];
    await home.run(words, { env: login }, signal);
  } catch (error) {
    await remove(draft);
    throw error;
  }

  if (existsSync(path)) {
    await remove(path + replacedSuffix);
    renameSync(path, path + replacedSuffix);
  }

  await renameDurably(draft, path);
}

/** Whether the files of a lineage are in `own`. It undoes a replacement that a crash has interrupted. */
export function hasDirectory(own: string, lineage: string): boolean {
  const path = join(own, lineage);
  if (!existsSync(path)) attempt(() => renameSync(path + replacedSuffix, path));
  return existsSync(path);
}

/** Notes the time at which a lineage was last in use. */
export function touchDirectory(home: PostgresHome, lineage: string): void {
  attempt(() => utimesSync(home.pathOf(lineage), new Date(), new Date()));
}

/** Removes replaced copies, and other lineages but the last one, which stays for a day. The lineage must be in use. */
export function tidyDirectories(home: PostgresHome, lineage: string): void {
  const others = readdirSync(home.folder.own)
    .filter((name) => /^[0-9a-f]+(\.replaced)?$/.test(name) && name !== lineage)
    .map((name) => ({ name, usedMs: statSync(home.pathOf(name)).mtimeMs }))
    .sort((a, b) => b.usedMs - a.usedMs);
  const last = others.find(({ name, usedMs }) => !name.endsWith(replacedSuffix) && Date.now() - usedMs < oldLineageMs);
  const leftovers = readdirSync(home.folder.own).filter((name) => name.startsWith(removedName));
  for (const name of [...leftovers, ...others.map((one) => one.name)])
    if (name !== last?.name) void remove(home.pathOf(name));
}

/** The lineage and the term in which this copy was promoted last. */
export class Promotion {
  readonly #path: string;

  constructor(base: string) {
    this.#path = join(base, 'promoted');
  }

  isOf({ lineage, term }: { readonly lineage: string; readonly term: number }): boolean {
    return attempt(() => readFileSync(this.#path, 'utf8')) === `${lineage} ${term}`;
  }

  note({ lineage, term }: { readonly lineage: string; readonly term: number }): Promise<void> {
    return replaceFile(this.#path, `${lineage} ${term}`, undefined);
  }
}
