import { existsSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { isWithin, readCompose } from '../../../hosting/document/index.ts';
import { Exit } from '../../exit.ts';
import { type DeployedApp, textIn } from '../appFolder.ts';
import { InvalidFiles } from './invalidFiles.ts';
import { LocalProject } from './localProject.ts';

export interface ComposeFlags {
  readonly name?: string;
  readonly file?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
}

export interface ComposeHost {
  /** The variables of the shell. */
  readonly shell: Readonly<Record<string, string | undefined>>;
  /** Returns the names of the secrets that an application has. */
  secretsOf(app: string): Promise<readonly string[]>;
}

/** Reads the Compose project of a folder. It asks for the application's secrets only if a variable has no value. */
export async function composeAppIn(folder: string, flags: ComposeFlags, host: ComposeHost): Promise<DeployedApp> {
  const first = read(folder, flags, host, []);
  const secrets = first.unset.length > 0 ? await host.secretsOf(first.name) : [];
  const { root, project, name, plan, notes, warnings } =
    secrets.length > 0 ? read(folder, flags, host, secrets) : first;
  if (!plan.ok) throw new InvalidFiles(plan.error, (file) => shownTextOf(file, project), warnings);

  // A release cannot be empty.
  const { file, values, sources } = plan.value;
  if (project.files.length === 0) project.add(project.locate(sources[0]!)!.path, true);

  return {
    folder: root,
    name,
    file,
    values,
    source: sources.join(' and '),
    files: project.files,
    notes: [...notes, ...project.notes, ...warnings],
  };
}

function read(folder: string, flags: ComposeFlags, { shell }: ComposeHost, secrets: readonly string[]) {
  const paths = (flags.file ?? []).map((path) => pathOf(path, folder));
  const home = paths[0] === undefined ? resolve(folder) : dirname(paths[0]);
  const root = isWithin(relative(folder, home)) ? folder : home;
  const project = new LocalProject(root);

  const envFiles = (flags.envFile ?? []).map((path) => ({ path, text: variablesIn(path) }));
  for (const { path } of envFiles) project.hide(project.locate(resolve(path))?.path ?? path);

  const outcome = readCompose({
    project,
    files: paths.map((path) => relative(root, path)),
    envFiles,
    profiles: flags.profile ?? [],
    shell: new Map(Object.entries({ ...shell, PWD: resolve(root) })),
    secrets,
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
