import { shellWord } from '../../../foundation/base/index.ts';
import { hasInstances, kindOf, type StoredService } from '../service/index.ts';
import type { AppFile } from './appFile.ts';
import { newService, siteInstances } from './defaults.ts';
import { buildIn, type PlanFiles, packageIn } from './packageJson.ts';
import { parseProcfile } from './procfile.ts';
import { adviceFor, builtProgramIn, isPreview, type SiteTool, siteToolIn } from './siteTool.ts';

/** A plan that was detected without an application file, and its source. */
export interface FoundPlan {
  readonly file: AppFile;
  readonly source: string;
}

/** How to run an application without a file of its own; undefined if nothing says so, or its Procfile is invalid. */
export function planFrom(files: PlanFiles): FoundPlan | undefined {
  if (files.has('Procfile')) {
    const parsed = parseProcfile(files.read('Procfile'));
    if (!parsed.ok) return undefined;
    return { source: 'Procfile', file: withBuild({ ...parsed.value, name: '', build: '' }, files) };
  }

  const web = (source: string, settings: Partial<StoredService>): FoundPlan => {
    const service = { ...newService('web'), path: '/', ...settings };
    const services = [kindOf(service) === 'static' ? { ...service, instances: siteInstances } : service];
    return { source, file: withBuild({ name: '', build: '', prepare: '', services, jobs: [] }, files) };
  };

  const tool = siteToolIn(files);
  const folder = pagesIn(files);
  const command = commandIn(files, tool, folder !== undefined);
  if (command !== undefined) return web(files.has('package.json') ? `package.json (${command})` : command, { command });
  if (tool === undefined)
    return folder === undefined ? undefined : web(`${pageOf(folder)} (static)`, { kind: 'files', folder });

  const pages = { kind: 'files', folder: tool.folder, fallback: tool.fallback ?? '' } as const;
  return web(`package.json (${tool.command} builds ${tool.folder})`, pages);
}

/** Returns the file with the build that its folder needs, unless it names one. */
export function withBuild(file: AppFile, files: PlanFiles): AppFile {
  if (!needsFolder(file)) return file;

  return { ...file, build: file.build || buildIn(files, commandsOf(file)) };
}

/** Whether something runs in the folder of the release. Containers bring their own files. */
export function needsFolder({ services }: AppFile): boolean {
  const running = services.filter(hasInstances);
  return running.length === 0 || running.some((one) => kindOf(one) !== 'container');
}

/** Returns all commands that run in a release. */
export function commandsOf({
  services,
  jobs,
  prepare,
}: Pick<AppFile, 'services' | 'jobs' | 'prepare'>): readonly string[] {
  return [...[...services, ...jobs].map(({ command }) => command), prepare];
}

/** Returns advice for a folder in which no way to run it was found. */
export function adviceIn(files: PlanFiles): string {
  return adviceFor(packageIn(files));
}

/** Returns the folder with an `index.html`. Build output takes precedence over sources. */
function pagesIn(files: PlanFiles): string | undefined {
  const isBuilt = packageIn(files).scripts?.['build'] !== undefined;
  const folders = isBuilt ? ['dist', 'build', '.', 'public'] : ['.', 'dist', 'build', 'public'];
  return folders.find((one) => files.has(pageOf(one)));
}

function pageOf(folder: string): string {
  return folder === '.' ? 'index.html' : `${folder}/index.html`;
}

function commandIn(files: PlanFiles, tool: SiteTool | undefined, hasPages: boolean): string | undefined {
  const found = packageIn(files);
  const { main, scripts = {} } = found;
  // In such a package the script `start` often needs packages that are installed for the build only.
  if (scripts['start:prod'] !== undefined) return 'npm run start:prod';
  if (scripts['start'] !== undefined && !(tool && isPreview(found, tool))) return 'npm start';

  const built = builtProgramIn(files);
  if (built !== undefined) return built;

  const existing = [main, 'server.js', 'server.mjs', 'server.cjs'].find((file) => file && files.has(file));
  // `npm init` writes a `main` into packages of pages too, but none in a folder.
  const isMainBuilt = scripts['build'] !== undefined && tool === undefined && (!hasPages || /\w\//.test(main ?? ''));
  const file = existing ?? (isMainBuilt ? main : undefined);
  return file ? `node ${shellWord(file)}` : undefined;
}
