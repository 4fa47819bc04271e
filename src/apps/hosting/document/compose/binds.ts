import { posix } from 'node:path';
import { shellWord } from '../../../../foundation/base/index.ts';
import type { DeployedPath } from '../../service/index.ts';
import { isDatabaseImage } from '../../service/index.ts';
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

/**
 * `hidden`: a file with secrets. `copy`: each instance gets the files of the release. `following`: a volume that gets the
 * changes of each release. `empty`: a volume that gets nothing.
 */
type Treatment = 'hidden' | 'copy' | 'following' | 'empty';

/** Turns the paths of the project that services mount into files of the release, and into volumes. */
export function mountBinds(drafts: readonly Draft[], app: string): void {
  const uses = drafts.flatMap((draft) =>
    draft.binds.map((bind): Use => ({ ...bind, ...locationOf(bind.source, draft.project), draft })),
  );
  const treatments = new Map(uses.map((use) => [use, treatmentOf(use, uses)]));

  // The hash of a folder covers the files that other mounts add to it.
  for (const [{ draft, path }, treatment] of treatments)
    if (treatment === 'copy' || treatment === 'following') draft.project.add(path, treatment === 'copy');

  for (const [use, treatment] of treatments) {
    use.draft.findings.attempt(() => mount(use, treatment));
    if (treatment === 'empty') noteEmpty(use, app);
    noteOverlap(use, uses);
  }
}

function treatmentOf({ kind, path, draft }: Use, uses: readonly Use[]): Treatment {
  if (kind === 'missing') return 'empty';
  if (kind === 'file') return draft.project.isHidden(path) ? 'hidden' : 'copy';

  const writers = uses.filter((one) => one.path === path && !one.isReadOnly);
  if (writers.length === 0) return 'copy';

  return draft.project.isDeployed(path) && !writers.some(isDatabaseFolder) ? 'following' : 'empty';
}

/** The files of a local database must never replace some of those on the peers. */
function isDatabaseFolder({ draft, target }: Use): boolean {
  return isDatabaseImage(draft.container.source) && /^\/(var\/lib|bitnami)\/|\/(pg)?data(\/|$)/.test(target);
}

function mount(use: Use, treatment: Treatment): void {
  const { draft, source, path, target, isReadOnly } = use;
  const deployed = (): DeployedPath => ({ path, hash: draft.project.hashOf(path) });
  const volume = { kind: 'volume', name: volumeOf(use), target, isReadOnly } as const;
  if (use.kind !== 'folder' && !isReadOnly) checkWritableFile(use);

  switch (treatment) {
    case 'hidden':
      return addText(
        draft,
        target,
        { ...source, text: privateFileOf(source, draft.project).text, isPrivate: true },
        0o644,
      );
    case 'copy':
      return addMount(draft, { kind: 'deployed', target, deployed: deployed(), isReadOnly });
    case 'following':
      return addMount(draft, { ...volume, deployed: deployed() });
    case 'empty':
      return addMount(draft, { ...volume, skipsImage: true });
  }
}

/** The name is the same from whichever folder the project is deployed. */
function volumeOf({ draft, path }: Use): string {
  return volumeNameOf('project', posix.relative(`/${draft.model.folder}`, `/${path}`));
}

function checkWritableFile({ draft, source, path, target, kind }: Use): void {
  if ([path, target].some((one) => /[^/]\.(db3?|sqlite3?)$/i.test(one)))
    refuse(source, `${path} is a database, and writes to a single mounted file do not last. Mount its folder.`);

  if (kind === 'file') draft.findings.note(source, `writes to the single file ${path} do not last`);
}

function noteEmpty(use: Use, app: string): void {
  const { draft, source, path, kind } = use;
  const fill = `selfman files put ${app}.${draft.service.name} ${shellWord(path)} ${volumeOf(use)}`;

  if (kind === 'missing')
    draft.findings.note(source, `${path} does not exist here, so it is a volume that begins empty`);
  else draft.findings.note(source, `${path} is not deployed, so it is a volume that begins empty. To fill it: ${fill}`);
}

function noteOverlap({ draft, source, path, kind }: Use, uses: readonly Use[]): void {
  const outer = uses.find((one) => one.draft !== draft && one.path !== path && isBelow(path, one.path));
  if (kind === 'file' || outer === undefined) return;
  if (outer.draft.binds.some((one) => one.source.text === source.text)) return;

  draft.findings.note(
    source,
    `${path} shares no writes with the folder ${outer.path} of ${outer.draft.service.name}. For that, mount ${path} there too`,
  );
}
