/** Plans a project as `selfman deploy` does, but without the variables of a shell and without a peer to ask. */
import { resolve } from 'node:path';
import { isWithin } from '../../apps/hosting/document/index.ts';
import type { PlanJob, PlannerResult } from '../../apps/hosting/index.ts';
import type { AppSetup, Commit } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { chosenAppIn, type FormatFlags, withNames } from '../project/chosenApp.ts';
import { planTextOf, withLossNote } from '../project/deployCheck.ts';
import { archivesOf } from '../project/imageArchives.ts';
import { packedRelease, releaseLine } from '../project/packedFiles.ts';

export interface PlannerOutput {
  readonly result: PlannerResult;
  readonly packed?: Uint8Array;
}

interface Origin {
  readonly commit?: Commit | undefined;
  readonly tree?: string | undefined;
  readonly notes: readonly string[];
}

/** The planner has changed those files itself, and a committed file of values is no mistake of this machine. */
const laptopNote = /^\d+ files? (is|are) not committed$| stays here\. To pass on its values/;

/** Throws an `Exit` if the files are invalid. */
export async function planProject(
  folder: string,
  job: PlanJob,
  { commit, tree, notes }: Origin,
): Promise<PlannerOutput> {
  const flags = flagsOf(job, folder);
  const setupOf = async (name: string): Promise<AppSetup> =>
    name === job.app ? job.setup : { secrets: [], format: job.mainFormat ?? 'none' };
  const host = { shell: {}, setupOf };

  const named = await withNames(await chosenAppIn(folder, flags, host), flags, host);
  const own = named.notes.filter((note) => !laptopNote.test(note));
  const app = withLossNote({ ...named, notes: [...notes, ...own] }, job.setup);

  const [archive] = archivesOf(app.file);
  if (archive !== undefined)
    throw new Exit(2, `The image archive ${archive} needs selfman deploy. Push the image to a registry instead.`);

  const packed = await packedRelease(app);
  const { build, name: _name, ...plan } = { ...app.file, commit };
  const texts = { text: planTextOf(app, packed), notes: [releaseLine(app, packed), ...app.notes] };

  return {
    result: { kind: 'plan', commit, tree, plan, build, values: app.values, secrets: app.secrets, ...texts },
    packed,
  };
}

function flagsOf({ app, options }: PlanJob, folder: string): FormatFlags {
  const { environment, format, composeFiles = [], profiles = [], domains = [] } = options;

  const outer = composeFiles.find((path) => !isWithin(path));
  if (outer !== undefined) throw new Exit(2, `The Compose file ${outer} is not within the folder of the project.`);

  return {
    name: environment === undefined ? app : app.slice(0, -`-${environment}`.length),
    ...(environment !== undefined && { env: environment }),
    ...(format !== undefined && { [format]: true }),
    ...(composeFiles.length > 0 && { file: composeFiles.map((path) => resolve(folder, path)) }),
    ...(profiles.length > 0 && { profile: profiles }),
    ...(domains.length > 0 && { domain: domains }),
    ...(options.hasPathsAsVolumes && { pathsAsVolumes: true }),
    ...(options.dropsPrivileges && { dropPrivileges: true }),
    ...(options.dropsVariables && { dropVariables: true }),
  };
}
