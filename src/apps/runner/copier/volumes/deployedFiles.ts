import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { engineMarks } from '../engineMarks.ts';
import { FileTree, parentsOf, partsOf, syncPath, textOf } from '../fileTree.ts';
import { type FileOwner, setOwner } from '../owners.ts';
import { companionsOf, databaseOf } from '../sqlite/sqliteFormat.ts';

interface Following {
  readonly source: string;
  readonly target: string;
  readonly owner: FileOwner;
  /** The file with the fingerprints of the last deployed files, by their paths. */
  readonly record: string;
  /** The folder for the files that a release no longer has. They may have been data. */
  readonly withdrawn: string;
}

/** Beside those of servers: LevelDB, LMDB, and the logs of Redis. */
const databaseMarks = [...Object.values(engineMarks), ['CURRENT', 'LOCK'], ['data.mdb'], ['appendonly.aof.manifest']];
const folderPrint = 'folder';

/** Creates one entry. Any user of the container can read it. */
export function placeDeployed(source: string | Buffer, target: string | Buffer, owner: FileOwner): void {
  const stats = lstatSync(source);
  if (stats.isSymbolicLink()) symlinkSync(readlinkSync(source, 'buffer'), target);
  else if (stats.isDirectory()) mkdirSync(target);
  else copyFileSync(source, target);

  setOwner(target, owner);
  if (!stats.isSymbolicLink()) chmodSync(target, stats.mode & 0o111 ? 0o755 : 0o644);
}

/** Applies the changes between two releases to a volume. CONT-8: a file that the application has written stays. */
export function followRelease({ source, target, owner, record, withdrawn }: Following): void {
  const isOneFile = lstatSync(source).isFile();
  const release = new FileTree(isOneFile ? dirname(source) : source);
  const paths = isOneFile
    ? [Buffer.from(basename(source)).toString('latin1')]
    : Array.from(release.walk(), ([path]) => path);
  const volume = new FileTree(target);
  const before = new Map<string, string>(existsSync(record) ? JSON.parse(readFileSync(record, 'utf8')) : []);
  const now = new Map(paths.map((path) => [path, fingerprintOf(release, path)!]));
  const isReachable = (path: string): boolean =>
    parentsOf(path).every((one) => volume.find(one)?.entry.type === 'folder');
  const inDatabases = partsOfDatabases(volume, before, [...before.keys(), ...now.keys()]);
  const draft = `${record}.new`;

  for (const [path, print] of [...before].reverse()) {
    if (inDatabases.has(path)) continue;

    const isGone = !now.has(path) || (print === folderPrint) !== (now.get(path) === folderPrint);
    if (isGone && isReachable(path) && fingerprintOf(volume, path) === print) withdraw(path, volume, withdrawn);
  }

  for (const [path, print] of now) {
    if (print === before.get(path) || !isReachable(path)) continue;

    const present = fingerprintOf(volume, path);
    if (present === print) continue;

    const isWritten = present !== undefined && (present !== before.get(path) || present === folderPrint);
    if (isWritten || inDatabases.has(path)) {
      process.stderr.write(
        `The deployed ${textOf(path)} is not used, because the application has changed that file.\n`,
      );
      continue;
    }

    rmSync(draft, { recursive: true, force: true });
    placeDeployed(release.pathOf(path), draft, owner);
    if (lstatSync(draft).isFile()) syncPath(draft);
    renameSync(draft, volume.pathOf(path));
  }

  rmSync(draft, { recursive: true, force: true });
  writeFileSync(draft, JSON.stringify([...now]), { flush: true });
  renameSync(draft, record);
}

/** Returns the paths that belong to a database of the application. One file of a developer's copy would destroy that. */
function partsOfDatabases(
  volume: FileTree,
  before: ReadonlyMap<string, string>,
  paths: readonly string[],
): ReadonlySet<string> {
  const has = (path: string): boolean => volume.find(path) !== undefined;
  const folders = [...new Set(['.', ...paths.flatMap(parentsOf)])];
  const marked = folders.filter((folder) =>
    databaseMarks.some((names) => names.every((name) => has(join(folder, name)))),
  );
  const isInMarked = (path: string): boolean => ['.', ...parentsOf(path)].some((folder) => marked.includes(folder));

  const hasWrittenPartner = (path: string): boolean => {
    const files = [databaseOf(path), ...companionsOf(databaseOf(path))];
    return files.some((file) => file !== path && has(file) && fingerprintOf(volume, file) !== before.get(file));
  };

  return new Set([...new Set(paths)].filter((path) => isInMarked(path) || hasWrittenPartner(path)));
}

/** A folder stays if the application has put files there. */
function withdraw(path: string, volume: FileTree, withdrawn: string): void {
  if (volume.find(path)?.entry.type === 'folder') {
    if (volume.list(path).length === 0) rmdirSync(volume.pathOf(path));
    return;
  }

  const aside = new FileTree(withdrawn);
  for (const folder of ['.', ...parentsOf(path)].filter((one) => aside.find(one)?.entry.type !== 'folder')) {
    rmSync(aside.pathOf(folder), { force: true });
    mkdirSync(aside.pathOf(folder), { recursive: true });
  }

  rmSync(aside.pathOf(path), { recursive: true, force: true });
  renameSync(volume.pathOf(path), aside.pathOf(path));
  process.stderr.write(`The release has no ${textOf(path)} any more. It is kept in ${basename(withdrawn)}.\n`);
}

/** Owners and modes do not count, because entry points change them. */
function fingerprintOf(tree: FileTree, path: string): string | undefined {
  const entry = tree.find(path)?.entry;
  if (entry?.type !== 'file') return entry && (entry.type === 'link' ? `link ${entry.target}` : folderPrint);

  return tree.read(path, (descriptor) => {
    const hash = createHash('sha256');
    for (const [, bytes] of partsOf(descriptor, 0, entry.size)) hash.update(bytes);
    return hash.digest('base64');
  });
}
