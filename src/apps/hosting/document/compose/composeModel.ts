import { posix } from 'node:path';
import type { AppSetup } from '../../../../management/httpApi/index.ts';
import { expand } from '../../index.ts';
import { overlayNamesOf } from '../environment.ts';
import type { DomainOption } from '../givenDomains.ts';
import { type EnvFile, readEnvFile } from './model/envFile.ts';
import { refuse } from './model/findings.ts';
import { fileOf, isMissing, privateFileOf } from './model/localFiles.ts';
import { ModelLoader } from './model/modelLoader.ts';
import { at, type Setting } from './model/setting.ts';
import { Variables, type VariablesHost } from './model/variables.ts';
import { parseYamlFile } from './model/yamlFile.ts';
import type { ProjectFolder } from './projectFolder.ts';

export interface ComposeRequest {
  readonly project: ProjectFolder;
  /** Paths in the project; none: those of `COMPOSE_FILE`, or the usual ones. */
  readonly files: readonly string[];
  /** They replace `.env`. */
  readonly envFiles: readonly EnvFile[];
  readonly profiles: readonly string[];
  readonly shell: ReadonlyMap<string, string>;
  readonly setup: AppSetup;
  readonly domains: readonly DomainOption[];
  /** The name from the command line, and that of the folder of the first file. */
  readonly givenName: string | undefined;
  readonly folderName: string;
}

/** The merged files of a project. */
export interface ComposeModel {
  readonly name: string;
  readonly files: readonly string[];
  readonly model: Setting;
  readonly profiles: readonly string[];
  variablesOf(service: string): Variables;
}

/** In the order in which Compose looks for them. */
export const composeFileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'] as const;
const overrideNames = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

export function loadModel(request: ComposeRequest, host: VariablesHost): ComposeModel {
  const local = localVariables(request, host);
  const usual = request.files.length > 0 ? request.files : usualFiles(request, local, host);
  const files = [...new Set([...usual, ...overlayOf(usual[0]!, request.project)])];
  const name = request.givenName || local.local('COMPOSE_PROJECT_NAME') || nameIn(usual, request, local);
  if (!/[a-z0-9]/i.test(name))
    refuse(pathSetting(files[0]!), 'The name of the project has no Latin letter and no digit. Use --name NAME.');

  const variables = local.with(new Map([['COMPOSE_PROJECT_NAME', withEnvironment(name, request.project)]]));

  const loader = new ModelLoader(request.project, host.findings);
  const model = loader.load(files.map(pathSetting), posix.dirname(files[0]!), variables);
  const profiles =
    request.profiles.length > 0 ? request.profiles : (local.local('COMPOSE_PROFILES')?.split(/\s*,\s*/) ?? []);

  return { name, files, model, profiles, variablesOf: (service) => loader.includedVariables.get(service) ?? variables };
}

export function withEnvironment(name: string, { environment }: ProjectFolder): string {
  return environment === undefined ? name : `${name}-${environment}`;
}

function overlayOf(file: string, project: ProjectFolder): readonly string[] {
  const names = project.environment === undefined ? [] : overlayNamesOf(file, project.environment);

  return names.filter((name) => project.locate(name)?.kind === 'file').slice(0, 1);
}

function pathSetting(path: string): Setting {
  return { key: 'file', text: path, folder: '.', place: { file: path, line: 1, column: 1 } };
}

function localVariables({ project, files, envFiles, shell }: ComposeRequest, host: VariablesHost): Variables {
  const ofShell = new Variables([{ values: shell, origin: 'the shell' }], host);
  const usual = pathSetting(posix.join(posix.dirname(files[0] ?? '.'), '.env'));
  const isUsual = envFiles.length === 0 && !isMissing(usual, project);

  const values = new Map<string, string>();
  const read = isUsual ? [privateFileOf(usual, project)] : envFiles;
  for (const file of read) readEnvFile(file, values, ofShell);

  return ofShell.with(values, read.map(({ path }) => path).join(' or '));
}

function usualFiles({ project }: ComposeRequest, variables: Variables, { findings }: VariablesHost): readonly string[] {
  const listed = variables.local('COMPOSE_FILE');
  if (listed) return listed.split(variables.local('COMPOSE_PATH_SEPARATOR') || ':');

  const exists = (name: string): boolean => project.locate(name)?.kind !== 'missing';
  const [main, other] = composeFileNames.filter(exists);
  if (main === undefined) refuse(pathSetting(composeFileNames[0]), 'There is no Compose file. Name one with --file.');
  if (other !== undefined) findings.notes.add(`${other} is not read, because there is a ${main}`);

  return [main, ...overrideNames.filter(exists).slice(0, 1)];
}

/** The name is a variable of the files, so it is read before them. */
function nameIn(files: readonly string[], { project, folderName }: ComposeRequest, variables: Variables): string {
  const documents = files.flatMap((path) => parseYamlFile(path, fileOf(pathSetting(path), project).text, '.'));
  const written = documents.flatMap((document) => at(document, 'name')?.text ?? []).at(-1) ?? '';
  const name = expand(written, (variable) => variables.local(variable));

  return ((name.ok && name.value) || folderName)
    .toLowerCase()
    .replaceAll(/[^\w-]/g, '')
    .replace(/^[_-]+/, '');
}
