import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import {
  type AppFile,
  adviceIn,
  appNamePattern,
  type ComposeProblem,
  hasRedisClient,
  type PlanFiles,
  packageProblemIn,
  parseAppFile,
  parseProcfile,
  planFrom,
  withBuild,
} from '../../apps/hosting/document/index.ts';
import { attempt } from '../../foundation/base/index.ts';
import { Exit } from '../core/exit.ts';
import { textOf } from '../core/utf8.ts';
import { filesIn, uncommittedIn } from './deployedFiles.ts';
import { InvalidFiles } from './invalidFiles.ts';
import { LocalProject } from './localProject.ts';

/** Names of an application file. The first one is written for new applications. */
const appFileNames = ['selfman.yaml', 'selfman.yml'] as const;
/** The same, as editors and browsers may save them. */
const similarName = /^\.?selfman( copy| ?\(\d+\))?\.ya?ml(\.txt)?$/i;

export interface AppFolder {
  readonly name: string;
  readonly file: AppFile;
  /** Where that was found. */
  readonly source: string;
  readonly files: readonly string[];
  /** Files that would differ if the application were deployed from another copy of the repository. */
  readonly uncommitted: number;
  /** Files with secrets, which are left out. */
  readonly secretFiles: readonly string[];
  /** Symbolic links that lead nowhere, which are left out. */
  readonly deadLinks: readonly string[];
  /** Whether its packages include a Redis client. */
  readonly usesRedis: boolean;
  /** One line for each setting without effect. */
  readonly warnings: readonly string[];
}

/** An application in any format, ready to be sent. */
export interface DeployedApp extends Pick<AppFolder, 'name' | 'file' | 'source' | 'files'> {
  /** The domains of the options and of the policy are in its plan. */
  readonly hasNames?: true;
  /** The start of all its paths. */
  readonly folder: string;
  /** The secrets of this release alone. */
  readonly values: Readonly<Record<string, string>>;
  /** The secrets that an environment gets from its own file. */
  readonly secrets?: Readonly<Record<string, string>>;
  readonly notes: readonly string[];
}

/** Finds out what is in a folder, and how to run it. `givenName` replaces the name of its file or folder. */
export function appIn(folder: string, givenName?: string): AppFolder {
  if (!existsSync(folder)) throw new Exit(2, `There is no folder ${folder}.`);

  const { files, deadLinks } = filesIn(folder);
  if (files.length === 0)
    throw new Exit(2, `${resolve(folder)} has no files. Name the folder of your application: selfman deploy FOLDER`);

  const places = placesIn(folder);
  const { file, source, warnings } = planIn(folder, places);
  const name = givenName ?? (file.name || nameFrom(folder));
  return {
    name,
    file,
    source,
    files,
    uncommitted: uncommittedIn(folder),
    secretFiles: secretFilesIn(folder),
    deadLinks,
    usesRedis: hasRedisClient(places),
    warnings,
  };
}

export function placesIn(folder: string): PlanFiles {
  return { has: (path) => existsSync(join(folder, path)), read: (path) => textIn(join(folder, path)) };
}

/** Whether a folder runs without its Compose file or its Dockerfile, unless an option chooses one of them. */
export function hasOwnPlan(folder: string): boolean {
  const places = placesIn(folder);
  return appFileIn(folder).isThere || (packageProblemIn(places) === undefined && planFrom(places) !== undefined);
}

export function secretFilesIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((one) =>
    /^\.env(\.|$)/.test(one.name) && !/example|sample/.test(one.name) && !one.isDirectory() ? [one.name] : [],
  );
}

export function nameFrom(folder: string): string {
  const name = basename(resolve(folder))
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, '-')
    .replace(/^[^a-z]+|-+$/g, '');
  if (appNamePattern.test(name)) return name;
  throw new Exit(2, `The folder ${folder} gives no name for the application. Use --name NAME.`);
}

/** The file that says how to run the application in a folder; if there is none, the path that it would have. */
export function appFileIn(folder: string): { readonly path: string; readonly isThere: boolean } {
  const found = appFileNames.filter((name) => existsSync(join(folder, name)));
  if (found.length > 1)
    throw new Exit(2, `${resolve(folder)} has a ${found.join(' and a ')}. Remove one of them. Nothing was deployed.`);

  // Without its file, a site would be deployed without its password.
  const similar = found.length === 0 && attempt(() => readdirSync(folder))?.find((name) => similarName.test(name));
  if (similar) throw new Exit(2, `${similar} is not read. Rename it to ${appFileNames[0]}. Nothing was deployed.`);

  return { path: join(folder, found[0] ?? appFileNames[0]), isThere: found.length > 0 };
}

function planIn(folder: string, places: PlanFiles): Pick<AppFolder, 'file' | 'source' | 'warnings'> {
  const problem = packageProblemIn(places);
  if (problem !== undefined) throw new Exit(2, `${problem} Nothing was deployed.`);

  const { path, isThere } = appFileIn(folder);
  if (isThere) {
    const source = basename(path);
    const text = textIn(path);
    const parsed = parseAppFile(text, { ...places, read: (named) => new LocalProject(folder).textAt(named) });
    if (!parsed.ok) throw invalidFile(source, text, parsed.error);

    const { warnings, ...file } = parsed.value;
    const lines = warnings.map((warning) => `${source}:${warning.line}: warning: ${warning.text}`);
    return { file: withBuild(file, places), source, warnings: lines };
  }

  const found = planFrom(places);
  if (found !== undefined) return { ...found, warnings: [] };

  const procfile = places.has('Procfile') ? parseProcfile(places.read('Procfile')) : undefined;
  if (procfile?.ok === false) throw invalidFile('Procfile', places.read('Procfile'), procfile.error);
  throw new Exit(2, `Nothing says how to run ${resolve(folder)}. ${adviceIn(places)}`);
}

/** Reads a hand-written text file. Exits with code 2 if it is unreadable or not UTF-8. */
export function textIn(path: string): string {
  try {
    return textOf(readFileSync(path));
  } catch (error) {
    if (error instanceof TypeError) throw new Exit(2, `${path} is not in UTF-8. Save it so. Nothing was changed.`);
    throw new Exit(2, `Cannot read ${path}: ${(error as Error).message}.`);
  }
}

function invalidFile(file: string, text: string, problems: readonly Omit<ComposeProblem, 'file'>[]): Exit {
  return new InvalidFiles(
    problems.map((problem) => ({ file, ...problem })),
    () => text,
  );
}
