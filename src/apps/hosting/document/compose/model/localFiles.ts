import { posix } from 'node:path';
import { quoted } from '../../../../../management/autopilot/document/index.ts';
import { overlayNamesOf, variantsOf } from '../../environment.ts';
import type { Location, ProjectFolder } from '../projectFolder.ts';
import { refuse } from './findings.ts';
import { at, membersOf, type Setting } from './setting.ts';
import { textOf } from './values.ts';

/** Finds the path that a setting names, and refuses one outside of the project. */
export function locationOf(setting: Setting, project: ProjectFolder): Location {
  const path = textOf(setting);
  if (/^(\w+:\/\/|git@)/.test(path)) refuse(setting, `${quoted(path)} is not local. Copy its files into the project.`);

  const found = path.startsWith('~') ? undefined : project.locate(pathIn(setting.folder, path));
  return (
    found ??
    refuse(
      setting,
      `${quoted(path)} is a path of the host, outside of the project. Use a path within its folder${setting.key === 'volumes' ? ', or a named volume' : ''}.`,
    )
  );
}

function pathIn(folder: string, path: string): string {
  return posix.isAbsolute(path) ? path : posix.join(folder, path);
}

export function fileOf(
  setting: Setting,
  project: ProjectFolder,
  isExact = false,
): { readonly path: string; readonly text: string } {
  const { path, kind } = locationOf(setting, project);
  if (kind !== 'file') refuse(setting, `There is no file ${quoted(path)}. Create it, or fix the path.`);

  const text = project.read(path, isExact);
  return text.ok ? { path, text: text.value } : refuse(setting, text.error);
}

/** Reads a file with secrets, and keeps it out of the release. */
export function privateFileOf(setting: Setting, project: ProjectFolder, isExact = false): ReturnType<typeof fileOf> {
  const own = ownVariantOf(setting, project);
  if (own === undefined) {
    const path = textOf(setting);
    refuse(
      setting,
      `${quoted(path)} may have secrets, which ${project.environment} does not inherit. Create ${path}.${project.environment}.`,
    );
  }

  const file = fileOf(own, project, isExact);
  project.hide(file.path);
  return file;
}

/** ENV-1: keeps the files with secrets out of an environment, also if its overlay replaces their names. */
export function hidePrivateFiles(document: Setting, project: ProjectFolder): void {
  if (project.environment === undefined) return;

  const envFiles = membersOf(at(document, 'services')).flatMap((service) => at(service, 'env_file')?.items ?? []);
  const secrets = membersOf(at(document, 'secrets')).flatMap((secret) => at(secret, 'file') ?? []);

  for (const { text, folder } of [...envFiles.map((entry) => at(entry, 'path') ?? entry), ...secrets]) {
    const found = text === undefined ? undefined : project.locate(pathIn(folder, text));
    if (found !== undefined) project.hide(found.path);
  }
}

/** Whether `privateFileOf` would find no file. */
export function isMissing(setting: Setting, project: ProjectFolder): boolean {
  const own = ownVariantOf(setting, project);

  return own === undefined || locationOf(own, project).kind !== 'file';
}

/** ENV-1: an environment reads `.env.staging` for `.env`, unless its overlay names the file. Undefined if it has none. */
function ownVariantOf(setting: Setting, project: ProjectFolder): Setting | undefined {
  const { environment } = project;
  if (environment === undefined || isOfEnvironment(setting, project)) return setting;

  project.hide(locationOf(setting, project).path);
  const variants = variantsOf(environment).map((variant) => ({ ...setting, text: `${textOf(setting)}.${variant}` }));
  return variants.find((one) => locationOf(one, project).kind === 'file');
}

/** Whether a setting is written in the overlay of the environment. */
export function isOfEnvironment({ place }: Setting, { environment }: ProjectFolder): boolean {
  const endings = environment === undefined ? [] : overlayNamesOf('', environment);

  return endings.some((ending) => place.file.endsWith(ending));
}
