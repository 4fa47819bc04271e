import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, lstatSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Attribute, attributesWithin, type OnLoss, writeAttributes } from './attributes.ts';
import { FileTree, hasRoom, parentsOf, textOf } from './fileTree.ts';
import { importDraftKeptMs } from './limits.ts';
import type { Entry } from './messages.ts';
import { setOwner } from './owners.ts';
import { companionsOf, databaseOf, isDatabase } from './sqlite/sqliteFormat.ts';

/** A new folder must take its files. */
const ownerBits = 0o700;
const draftPrefix = '.import-';
const draftPattern = new RegExp(`^\\${draftPrefix}[\\da-f-]{36}$`);

/** Set for a replicated volume. It keeps the reserve of its disk itself, and its own limit may be below that reserve. */
export const volumeVariable = 'SELFMAN_FOLDER_IS_VOLUME';

export interface ImportRequest {
  /** Writes the new files into an empty folder, and returns the attributes that they should get. */
  readonly unpack: (folder: string) => Promise<readonly Attribute[]>;
  readonly target: FileTree;
  /** The folder in `target` that gets them. */
  readonly into: string;
  /** Replacing a database under a running application would damage it. */
  readonly mayReplaceDatabases: boolean;
  /** The entries keep their owners and modes, and `into` gets those of their folder. */
  readonly hasOwners?: boolean;
  /** Containers see only the folders at the top of `target`, which are their volumes. */
  readonly hasVolumes?: boolean;
  readonly onLoss: OnLoss;
}

/** Adds files to a folder. It stores and checks all of them first, and then each one appears whole. */
export async function importFiles(request: ImportRequest): Promise<void> {
  const { unpack, target, into, hasOwners, onLoss } = request;
  removeLeftDrafts(target);

  await withDraftFolder(target, async (folder) => {
    if (hasOwners) giveOwnerOfPlace(folder, target, into);

    const draft = new FileTree(folder);
    const unpacked = attributesWithin(draft, await unpack(folder));
    const attributes = unpacked.map((one) => ({ ...one, path: join(into, one.path) }));

    const isVolume = process.env[volumeVariable] !== undefined;
    if (!isVolume && !hasRoom(folder, 0)) throw new Error('the disk has no room for the files');

    syncAll(target);
    moveIn(draft, request);

    // Folders are made anew, and a change of the owner or the mode alters some attributes.
    writeAttributes(target, attributes, onLoss);
  });

  syncAll(target);
}

/** Renaming keeps hard links and holes. */
function moveIn(source: FileTree, request: ImportRequest): void {
  const { target, into, hasOwners } = request;
  const root = source.find('.')!.entry;
  const entries = [...source.walk()];

  if (request.hasVolumes) checkVolumes(target, into === '.' ? source.list('.') : [into.split('/')[0]!]);
  for (const path of [...parentsOf(into), into]) checkPlace(request, path, 'folder');
  for (const [path, { type }] of entries) checkPlace(request, join(into, path), type);

  openFolders(source);
  for (const path of [...parentsOf(into), into]) makeFolder(target, path, target.find(dirname(path))!.entry);
  for (const [path, entry] of entries) place(source.pathOf(path), entry, target, join(into, path));
  if (hasOwners) keepOwners(request, [['.', root], ...entries]);
}

/** Nothing can be taken from a read-only folder. */
function openFolders(tree: FileTree): void {
  chmodSync(tree.pathOf('.'), ownerBits);
  for (const [path, { type }] of tree.walk()) if (type === 'folder') chmodSync(tree.pathOf(path), ownerBits);
}

async function withDraftFolder(target: FileTree, use: (folder: string) => Promise<void>): Promise<void> {
  const outer = target.pathOf(`${draftPrefix}${randomUUID()}`).toString();
  // An archive sets the time of the inner folder.
  const inner = join(outer, 'files');
  mkdirSync(inner, { recursive: true, mode: ownerBits });

  try {
    await use(inner);
  } finally {
    removeDraft(outer);
  }
}

/** Removes the drafts of imports that were killed. */
function removeLeftDrafts(target: FileTree): void {
  const drafts = target.list('.').filter((name) => draftPattern.test(name));

  for (const path of drafts.map((name) => target.pathOf(name).toString()))
    if (Date.now() - lstatSync(path).mtimeMs > importDraftKeptMs) removeDraft(path);
}

function removeDraft(path: string): void {
  if (lstatSync(path).isDirectory()) openFolders(new FileTree(path));
  rmSync(path, { recursive: true });
}

/** On a replicated volume, a sync for each file would take a round trip each. */
function syncAll(target: FileTree): void {
  execFileSync('sync', ['-f', target.pathOf('.').toString()]);
}

/** Gives a folder the owner and mode of `into`, or of its nearest parent. An archive without the member `.` keeps them. */
function giveOwnerOfPlace(folder: string, target: FileTree, into: string): void {
  const place = ['.', ...parentsOf(into), into]
    .map((path) => target.find(path)?.entry)
    .findLast((entry) => entry?.type === 'folder');

  setOwner(folder, place?.owner);
  chmodSync(folder, place?.mode ?? ownerBits);
}

function checkVolumes(target: FileTree, names: readonly string[]): void {
  const volumes = target.list('.').filter((name) => !name.startsWith('.'));
  const unknown = names.find((name) => target.find(name) === undefined);

  // Before the first start there are none.
  if (unknown !== undefined && volumes.length > 0)
    throw new Error(`${textOf(unknown)} is no volume. Begin the path with ${volumes.map(textOf).join(' or ')}`);
}

function checkPlace({ target, mayReplaceDatabases }: ImportRequest, path: string, type: Entry['type']): void {
  const present = target.find(path)?.entry.type;
  if (present !== undefined && (present === 'folder') !== (type === 'folder'))
    throw new Error(`${textOf(path)} is a ${present} there, and cannot become a ${type}`);

  if (type !== 'folder' && !mayReplaceDatabases && isDatabase(target, databaseOf(path)))
    throw new Error(`${textOf(databaseOf(path))} is an SQLite database that may be open. Stop the application first`);
}

function keepOwners(
  { target, into }: ImportRequest,
  entries: readonly (readonly [string, Entry, ...unknown[]])[],
): void {
  for (const [path, entry] of entries) {
    const placed = target.pathOf(join(into, path));
    setOwner(placed, entry.owner);
    if (entry.type !== 'link' && entry.mode !== undefined) chmodSync(placed, entry.mode);
  }
}

/** In a volume, new entries get the owner of their folder. */
function makeFolder(target: FileTree, path: string, model: Entry): void {
  if (mkdirSync(target.pathOf(path), { recursive: true }) === undefined) return;

  setOwner(target.pathOf(path), target.find(dirname(path))?.entry.owner);
  chmodSync(target.pathOf(path), (model.type === 'folder' ? (model.mode ?? 0) : 0) | ownerBits);
}

function place(draft: Buffer, entry: Entry, target: FileTree, path: string): void {
  if (entry.type === 'folder') return makeFolder(target, path, entry);

  // SQLite would apply the log of the replaced database to the new one.
  for (const companion of isDatabase(target, path) ? companionsOf(path) : [])
    if (target.find(companion)?.entry.type === 'file') rmSync(target.pathOf(companion));

  setOwner(draft, (target.find(path) ?? target.find(dirname(path)))?.entry.owner);
  renameSync(draft, target.pathOf(path));
}
