import { posix } from 'node:path';
import { shellWord } from '../../../../foundation/base/index.ts';
import { type DeployedPath, isDatabaseImage, isPostgresImage, isProxyImage } from '../../service/index.ts';
import { isBelow } from '../paths.ts';
import { refuse } from './model/findings.ts';
import { locationOf, privateFileOf } from './model/localFiles.ts';
import { volumeNameOf } from './names.ts';
import type { Location } from './projectFolder.ts';
import type { Bind, Draft } from './service/draft.ts';
import { addMount, addText } from './service/volumeKeys.ts';

interface Use extends Bind, Location {
  readonly draft: Draft;
}

/** A path of the project that has a volume of its own. */
interface KeptPath extends Location {
  /** The volume gets the changes of each release. Otherwise it gets nothing. */
  readonly follows: boolean;
  readonly isDatabase: boolean;
}

/** Databases and web servers only read these. */
const settingsPattern = /^\/(etc|usr\/local\/(etc|apache2\/conf)|docker-entrypoint[\w.-]*\.d)\/(?!.*acme)/;

/**
 * Turns the paths of the project that services mount into files of the release, and into volumes. CONT-13: each write
 * reaches a volume, and each service that mounts its path or a folder above it sees it.
 */
export function mountBinds(drafts: readonly Draft[], app: string): void {
  const uses = drafts.flatMap((draft) => draft.binds.map((bind) => useOf(bind, draft)));
  const kept = keptPathsIn(uses);
  const homes = new Map(uses.map((use) => [use, homeOf(use, kept)]));

  // The hash of a folder covers the files that other mounts add to it.
  for (const [use, home] of homes) {
    const isPacked = home === undefined ? !isHidden(use) : home.follows && home.path === use.path;
    if (isPacked) use.draft.project.add(use.path, home === undefined || use.kind === 'file');
  }

  for (const [use, home] of homes)
    use.draft.findings.attempt(() => {
      if (home === undefined) mountCopy(use);
      else mountVolume(use, home);

      if (home?.path === use.path) noteVolume(use, home, app);
      for (const inner of kept.filter(({ path }) => path !== use.path && isBelow(path, use.path)))
        mountInner(use, inner);
    });
}

/** Such a file is mounted read-only, so that its service needs no volume. */
function isSetting({ kind, draft, target }: Use): boolean {
  const { source } = draft.container;
  const isKnown = isDatabaseImage(source) || isProxyImage(source);

  return kind === 'file' && (isPostgresImage(source) || (isKnown && settingsPattern.test(target)));
}

function isHidden({ kind, draft, path }: Use): boolean {
  return kind === 'file' && draft.project.isHidden(path);
}

function useOf(bind: Bind, draft: Draft): Use {
  const use = { ...bind, ...locationOf(bind.source, draft.project), draft };

  return isSetting(use) ? { ...use, isReadOnly: true } : use;
}

function keptPathsIn(uses: readonly Use[]): readonly KeptPath[] {
  const writers = uses.filter((use) => !use.isReadOnly && !isHidden(use));
  const folders = writers.filter(({ kind }) => kind !== 'file');
  const isInFolder = ({ path }: Use): boolean => folders.some((folder) => isBelow(path, folder.path));
  const others = [...writers, ...uses.filter(({ kind }) => kind === 'missing')].filter((use) => !isInFolder(use));
  const byPath = new Map([...folders, ...others].map((use) => [use.path, use]));

  const all = [...byPath.values()].map(({ path, kind, draft }): KeptPath => {
    const isDatabase = folders.some((folder) => folder.path === path && isDatabaseFolder(folder));
    const follows = kind === 'file' || (kind === 'folder' && draft.project.isDeployed(path) && !isDatabase);

    return { path, kind, follows, isDatabase };
  });
  return all.filter((inner) => hasOwnVolume(inner, all, byPath.get(inner.path)!));
}

/** A folder within another one is a part of that volume. CONT-4: one that has a volume keeps it. */
function hasOwnVolume(inner: KeptPath, all: readonly KeptPath[], use: Use): boolean {
  const outers = all.filter(({ path }) => path !== inner.path && isBelow(inner.path, path));
  const canBePart =
    !inner.isDatabase && outers.length > 0 && (!inner.follows || outers.every(({ follows }) => follows));

  return !canBePart || use.draft.volumes.includes(volumeOf(use, inner));
}

/** The files of a local database must never replace some of those on the peers. */
function isDatabaseFolder({ draft, target }: Use): boolean {
  return isDatabaseImage(draft.container.source) && /^\/(var\/lib|bitnami)\/|\/(pg)?data(\/|$)/.test(target);
}

/** Returns the innermost volume with a path. Scripts and settings of a database come from the release alone. */
function homeOf(use: Use, kept: readonly KeptPath[]): KeptPath | undefined {
  const { path, kind, draft, isReadOnly } = use;
  if (isHidden(use) || isSetting(use)) return undefined;

  const [home] = kept.filter((one) => isBelow(path, one.path)).sort((a, b) => depthOf(b) - depthOf(a));
  if (home === undefined || home.path === path) return home;

  // The volume lacks what git ignores, and no program would write such a file.
  const isOnlyLocal = kind === 'file' && isReadOnly && !(home.follows && draft.project.isDeployed(path));
  return isOnlyLocal || (isReadOnly && isDatabaseImage(draft.container.source)) ? undefined : home;
}

function depthOf({ path }: KeptPath): number {
  return path === '.' ? 0 : path.length;
}

function deployedOf({ draft }: Use, path: string): DeployedPath {
  return { path, hash: draft.project.hashOf(path) };
}

function mountCopy(use: Use): void {
  const { draft, source, path, target, isReadOnly } = use;
  if (!isHidden(use)) return addMount(draft, { kind: 'deployed', target, deployed: deployedOf(use, path), isReadOnly });

  if (!isReadOnly)
    refuse(source, `${path} has secrets, so it is in no volume, and writes to it would be lost. Add :ro.`);
  addText(draft, target, { ...source, text: privateFileOf(source, draft.project).text, isPrivate: true }, 0o644);
}

function mountVolume(use: Use, home: KeptPath): void {
  const { draft, source, path, target, kind, isReadOnly } = use;
  if (kind !== 'folder' && !isReadOnly && [path, target].some((one) => /[^/]\.(db3?|sqlite3?)$/i.test(one)))
    refuse(source, `${path} is a database, whose journal beside it would not be kept. Mount its folder.`);
  if (kind === 'file' && home.path !== path && !(home.follows && draft.project.isDeployed(path)))
    refuse(source, `${path} is not deployed with the folder ${home.path}, whose volume would keep it. Add :ro.`);
  if (draft.service.instances.max > 1)
    refuse(
      source,
      `${path} can be written, so it is in a volume, which replicas cannot share. Remove the replicas, or add :ro to all mounts of ${home.path}.`,
    );

  const subpath = home.kind === 'file' ? posix.basename(path) : posix.relative(`/${home.path}`, `/${path}`);
  addMount(draft, {
    kind: 'volume',
    name: volumeOf(use, home),
    target,
    isReadOnly,
    ...(home.follows ? { deployed: deployedOf(use, home.path) } : { skipsImage: true }),
    ...(subpath !== '' && { part: { path: subpath, isFile: kind === 'file' } }),
  });
}

/** Shows a volume within a mounted folder, unless the service has another mount there. */
function mountInner(outer: Use, inner: KeptPath): void {
  const { draft, source } = outer;
  const target = posix.join(outer.target, posix.relative(`/${outer.path}`, `/${inner.path}`));
  const isCovered = ({ target: other }: { readonly target: string }): boolean =>
    other.length > outer.target.length && `${target}/`.startsWith(`${other}/`);
  if (draft.binds.some(isCovered) || draft.container.mounts.some((mount) => mount.target === target)) return;

  // A whole project is mounted for its code, and a database that shares its folder could not be a managed one.
  if (inner.isDatabase && outer.path === '.') return addMount(draft, { kind: 'tmpfs', target, options: ['ro'] });

  mountVolume({ ...outer, ...inner, source, target }, inner);
}

/** The name is the same from whichever folder the project is deployed. */
function volumeOf({ draft }: Use, { path }: KeptPath): string {
  return volumeNameOf('project', posix.relative(`/${draft.model.folder}`, `/${path}`));
}

function noteVolume(use: Use, home: KeptPath, app: string): void {
  const { draft, source, path, kind, isReadOnly } = use;
  const fill = `selfman files put ${app}.${draft.service.name} ${shellWord(path)} ${volumeOf(use, home)}`;

  if (kind === 'missing')
    draft.findings.note(source, `${path} does not exist here, so it is a volume that begins empty`);
  else if (!home.follows)
    draft.findings.note(source, `${path} is not deployed, so it is a volume that begins empty. To fill it: ${fill}`);
  else if (kind === 'file' && !isReadOnly)
    draft.findings.note(source, `${path} can be written, so it is kept in a volume. If it is only read, add :ro`);
}
