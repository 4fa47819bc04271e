import { existsSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { isWithin, overlayNamesOf, readCompose } from '../../apps/hosting/document/index.ts';
import type { AppSetup } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { type DeployedApp, textIn } from './appFolder.ts';
import { domainOptionsIn, type SetupFlags, setupOfNewApp, withOptions } from './appSetup.ts';
import { checkedName, type EnvironmentFlags, missingOverlayNote } from './environment.ts';
import { InvalidFiles } from './invalidFiles.ts';
import { LocalProject } from './localProject.ts';

export interface ComposeFlags extends SetupFlags, EnvironmentFlags {
  readonly name?: string;
  readonly file?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly dropVariables?: boolean;
}

export interface ComposeHost {
  /** The variables of the shell. */
  readonly shell: Readonly<Record<string, string | undefined>>;
  setupOf(app: string): Promise<AppSetup>;
}

/** Reads the Compose project of a folder: once for the name of the application, and then with what the peers know of that. */
export async function composeAppIn(folder: string, flags: ComposeFlags, host: ComposeHost): Promise<DeployedApp> {
  const first = read(folder, flags, host, setupOfNewApp);
  const setup = await host.setupOf(checkedName(first.name, flags)).catch((error: Error) => {
    if (first.plan.ok) throw error;
    return setupOfNewApp;
  });

  const { root, project, name, plan, notes, warnings, lostVariables } = read(folder, flags, host, setup);
  if (!plan.ok) throw new InvalidFiles(plan.error, (file) => shownTextOf(file, project), warnings);
  if (lostVariables.length > 0 && !flags.dropVariables) throw lossOf(lostVariables, name);

  // A release cannot be empty.
  const { file, values, sources } = plan.value;
  if (project.files.length === 0) project.add(project.locate(sources[0]!)!.path, true);

  const { env } = flags;
  const lacksOverlay = env !== undefined && !overlayNamesOf(sources[0]!, env).some((one) => sources.includes(one));

  return {
    hasNames: true,
    folder: root,
    name,
    file,
    values,
    source: sources.join(' and '),
    files: project.files,
    notes: [...(lacksOverlay ? [missingOverlayNote(sources[0]!, env)] : []), ...notes, ...project.notes, ...warnings],
  };
}

function lossOf(variables: readonly string[], app: string): Exit {
  return new Exit(
    2,
    `The live release of ${app} has values that this deployment would remove: ${variables.join(', ')}. Put them in .env or their env_file, set them with selfman secrets set, or add --drop-variables. Nothing was deployed.`,
  );
}

function read(folder: string, flags: ComposeFlags, { shell }: ComposeHost, setup: AppSetup) {
  const paths = (flags.file ?? []).map((path) => pathOf(path, folder));
  const home = paths[0] === undefined ? resolve(folder) : dirname(paths[0]);
  const root = isWithin(relative(folder, home)) ? folder : home;
  const project = new LocalProject(root, flags.env);

  const envFiles = (flags.envFile ?? []).map((path) => ({ path, text: variablesIn(path) }));
  for (const { path } of envFiles) project.hide(project.locate(resolve(path))?.path ?? path);

  const outcome = readCompose({
    project,
    files: paths.map((path) => relative(root, path)),
    envFiles,
    profiles: flags.profile ?? [],
    shell: new Map(Object.entries({ ...shell, PWD: resolve(root) })),
    setup: withOptions(setup, flags),
    domains: domainOptionsIn(flags),
    givenName: flags.name,
    folderName: basename(home),
  });
  return { ...outcome, root, project };
}

function pathOf(given: string, folder: string): string {
  const path = [resolve(folder, given), resolve(given)].find((one) => existsSync(one));
  if (path === undefined) throw new Exit(2, `There is no file ${given}. Nothing was deployed.`);

  return path;
}

function variablesIn(path: string): string {
  const text = textIn(path);
  if (text.includes('\0')) throw new Exit(2, `${path} has a zero byte. Remove it. Nothing was deployed.`);

  return text;
}

function shownTextOf(file: string, project: LocalProject): string {
  const found = project.locate(file);
  const text = found?.kind === 'file' && !project.isHidden(found.path) ? project.read(found.path) : undefined;

  return text?.ok ? text.value : '';
}
