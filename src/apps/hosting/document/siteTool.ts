import { shellWord } from '../../../foundation/base/index.ts';
import { jsonIn, type Package, type PlanFiles, packageIn, packagesOf } from './packageJson.ts';

/** A tool that builds pages. */
export interface SiteTool {
  readonly command: string;
  /** Where it puts them unless it is told otherwise. */
  readonly folder: string;
  /** The page for the routes that the pages handle themselves. */
  readonly fallback?: string;
}

/** The tools with their packages, commands and folders. A tool that uses another one is listed before it. */
const tools: readonly (readonly [name: string, command: string, folder: string])[] = [
  ['@sveltejs/adapter-static', 'vite', 'build'],
  ['astro', 'astro', 'dist'],
  ['@docusaurus/core', 'docusaurus', 'build'],
  ['gatsby', 'gatsby', 'public'],
  ['@11ty/eleventy', 'eleventy', '_site'],
  ['hexo', 'hexo', 'public'],
  ['react-scripts', 'react-scripts', 'build'],
  ['@vue/cli-service', 'vue-cli-service', 'dist'],
  ['@rsbuild/core', 'rsbuild', 'dist'],
  ['parcel', 'parcel', 'dist'],
  ['vite', 'vite', 'dist'],
];
/** Builds a program with Vite, unless its adapter for pages is there. */
const programTool = '@sveltejs/kit';
/** Packages that build a program, and the command that runs it. */
const programs: readonly (readonly [name: string, command: string])[] = [
  // Without this variable it assumes HTTPS, and rejects forms that are sent over HTTP.
  ['@sveltejs/adapter-node', 'PROTOCOL_HEADER=x-forwarded-proto node build'],
  ['@astrojs/node', 'node dist/server/entry.mjs'],
  ['nuxt', 'node .output/server/index.mjs'],
];

/** The command that runs the program that the script `build` makes; undefined if its tool is not known. */
export function builtProgramIn(files: PlanFiles): string | undefined {
  const found = packageIn(files);
  const server = angularOutputIn(files)?.server;
  if (server !== undefined) return `node ${shellWord(server)}`;
  const packages = packagesOf(found);
  return found.scripts?.['build'] && programs.find(([name]) => packages.has(name))?.[1];
}

/** Returns advice for a package whose build output is not known. */
export function adviceFor(found: Package): string {
  return packagesOf(found).has(programTool)
    ? 'SvelteKit needs an adapter: use @sveltejs/adapter-node for a server, or @sveltejs/adapter-static for static pages.'
    : 'Add a server.js, a package.json with a start script, an index.html, a Procfile, a selfman.yaml, a compose.yaml or a Dockerfile. Name a Compose file of another name with -f.';
}

/** The build options of a project in `angular.json`. */
interface AngularBuild {
  readonly builder?: string;
  readonly options?: {
    readonly outputPath?: string | { readonly base?: string; readonly browser?: string; readonly server?: string };
    readonly ssr?: unknown;
    readonly outputMode?: string;
  };
}

interface AngularProject {
  readonly projectType?: string;
  readonly architect?: { readonly build?: AngularBuild };
}

/** Returns where Angular puts the pages of its first application, and its server if it builds one. */
function angularOutputIn(files: PlanFiles): { readonly folder: string; readonly server?: string } | undefined {
  const { projects = {} } = jsonIn<{ projects?: Record<string, AngularProject> }>(files, 'angular.json') ?? {};
  const [name, project] = Object.entries(projects).find(([, one]) => one.projectType !== 'library') ?? [];
  if (project === undefined) return undefined;

  const { builder = '', options: { outputPath = {}, ssr, outputMode } = {} } = project.architect?.build ?? {};
  const paths = typeof outputPath === 'string' ? { base: outputPath } : outputPath;
  const { base = `dist/${name}`, browser = 'browser', server = 'server' } = paths;
  if (!builder.endsWith(':application')) return { folder: base };

  const folder = browser === '' ? base : `${base}/${browser}`;
  return ssr && outputMode !== 'static' ? { folder, server: `${base}/${server}/server.mjs` } : { folder };
}

/** Returns the folder of the pages if Next.js is set to export them. `next start` refuses to run then. */
function nextExportIn(files: PlanFiles): string | undefined {
  const path = ['js', 'mjs', 'ts', 'mts'].map((end) => `next.config.${end}`).find((one) => files.has(one));
  const settings = path === undefined ? '' : files.read(path).replaceAll(/^\s*\/\/.*$|^\s*\/\*[\s\S]*?\*\//gm, '');
  if (!/\boutput['"]?\s*:\s*['"`]export['"`]/.test(settings)) return undefined;
  return /\bdistDir['"]?\s*:\s*['"`]([\w./-]+)['"`]/.exec(settings)?.[1] ?? 'out';
}

/** The tool whose pages the script `build` makes; undefined if there is none that is known. */
export function siteToolIn(files: PlanFiles): SiteTool | undefined {
  const all = packageIn(files);
  if (all.scripts?.['build'] === undefined) return undefined;

  const angular = angularOutputIn(files);
  const next = nextExportIn(files);
  if (angular !== undefined) return { command: 'ng', folder: angular.folder, fallback: 'index.html' };
  if (next !== undefined) return { command: 'next', folder: next };

  const packages = packagesOf(all);
  const found = tools.find(([name]) => packages.has(name));
  if (found === undefined || (packages.has(programTool) && found[0] === 'vite')) return undefined;

  const [, command, folder] = found;
  return { command, folder };
}

/** Whether the script `start` only shows the pages to their author, as `react-scripts start` does. */
export function isPreview({ scripts = {} }: Package, { command }: SiteTool): boolean {
  const { start = '' } = scripts;
  const [, other = ''] = /^(?:npm run|pnpm|pnpm run|yarn|yarn run) ([\w:-]+)$/.exec(start) ?? [];
  const last = (scripts[other] ?? start).split('&&').at(-1)!;
  return last.split(/\s+/).includes(command);
}
