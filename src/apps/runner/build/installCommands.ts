import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { manifestAt, textAt } from './projectFiles.ts';

/** A package manager that comes from the registry. */
export interface Tool {
  readonly program: 'yarn' | 'pnpm';
  readonly name: string;
  readonly version: string;
  /** Environment variables for each run, as `NAME=value`. */
  readonly settings: readonly string[];
}

/** The shell commands that install the packages of a project. */
interface PackageManager {
  readonly tools: readonly Tool[];
  /** Installs all packages in the locked versions. */
  readonly install: string;
  /** Keeps the installed packages, and runs the project's own install scripts. */
  readonly runOwnScripts: string;
  /** Installs the runtime dependencies on a peer. */
  readonly installOnPeer: string;
}

export const npmOptions = '--no-audit --no-fund --loglevel=error';
const pinPattern = /^(npm|yarn|pnpm)@(\d+\.\d+\.\d+(?:-[\w.]+)?)/;

/** npm also takes the versions of a lock file of Yarn 1, which accepts conflicts between peer dependencies. */
export function npmInstall(folder: string, dev: 'include' | 'omit'): string {
  const verb = existsSync(join(folder, 'package-lock.json')) ? 'ci' : 'install';
  return withYarnFallback(folder, `npm ${verb} --${dev}=dev ${npmOptions}`);
}

function withYarnFallback(folder: string, command: string): string {
  if (!existsSync(join(folder, 'yarn.lock'))) return command;
  return `${command} || { echo 'Installing again without peer dependencies, as Yarn does.'; ${command} --legacy-peer-deps; }`;
}

/** Chooses by the field `packageManager`, then by the lock file. `commands` may need Yarn or pnpm too. */
export function packageManagerOf(folder: string, commands: readonly string[]): PackageManager {
  const read = (name: string): string => textAt(join(folder, name));
  const { packageManager, scripts = {} } = manifestAt(join(folder, 'package.json'));
  const [, pinned, version] = pinPattern.exec(String(packageManager)) ?? [];
  const versionOf = (program: string): string | undefined => (pinned === program ? version : undefined);
  const mayUse = (program: string): boolean =>
    pinned === undefined ? read('package-lock.json') === '' : pinned === program;
  if (mayUse('pnpm') && (pinned !== undefined || read('pnpm-lock.yaml') !== '')) return pnpm(read, versionOf('pnpm'));

  const isModernYarn = version === undefined ? /^__metadata:/m.test(read('yarn.lock')) : !version.startsWith('1.');
  if (mayUse('yarn') && isModernYarn) return modernYarn(read, version, existsSync(join(folder, '.yarn/cache')));

  const used = [...commands, ...Object.values(scripts)].join('\n');
  const tools = (['yarn', 'pnpm'] as const)
    .filter((program) => new RegExp(`(^|[\\s;&|("'])${program}(\\s|$)`).test(used))
    .map((program) => ({ program, name: program, version: versionOf(program) ?? defaults[program], settings: [] }));
  const runOwnScripts = withYarnFallback(folder, `npm install --include=dev --no-save ${npmOptions}`);
  return { tools, install: npmInstall(folder, 'include'), runOwnScripts, installOnPeer: npmInstall(folder, 'omit') };
}

const defaults = { yarn: '1', pnpm: '10' };

function pnpm(read: (name: string) => string, pinned: string | undefined): PackageManager {
  const lock = read('pnpm-lock.yaml');
  const format = /^lockfileVersion: '?(\d+)/m.exec(lock)?.[1];
  const version = pinned ?? (format === '5' ? '7' : format === '6' ? '8' : defaults.pnpm);

  // From version 10 on, pnpm runs only the install scripts that a project lists.
  const hasList = /(only|never|ignored)BuiltDependencies|allowBuilds/.test(
    read('package.json') + read('pnpm-workspace.yaml'),
  );
  const scripts = hasList ? '' : ' --config.dangerously-allow-all-builds=true';

  // Hard links would carry a patch into the store.
  const store = '--store-dir="$npm_config_cache/pnpm" --package-import-method=copy';
  const common = `pnpm install ${lock === '' ? '' : '--frozen-lockfile '}${store}${scripts}`;
  const install = `${common} --prod=false`;
  return {
    tools: [{ program: 'pnpm', name: 'pnpm', version, settings: ['npm_config_update_notifier=false'] }],
    install,
    runOwnScripts: `${install} --config.optimistic-repeat-install=false`,
    installOnPeer: `${common} --prod`,
  };
}

/** Peers install the dev dependencies too: without them Yarn puts the other packages into different folders. */
function modernYarn(read: (name: string) => string, pinned: string | undefined, hasOwnCache: boolean): PackageManager {
  const format = Number(/^__metadata:\s+version: (\d+)/m.exec(read('yarn.lock'))?.[1] ?? 8);
  const version = pinned ?? (format <= 4 ? '2' : format <= 6 ? '3' : '4');
  const variables = [
    'YARN_GLOBAL_FOLDER="$npm_config_cache/yarn"',
    `YARN_ENABLE_IMMUTABLE_INSTALLS=${pinned !== undefined && read('yarn.lock') !== ''}`,
    ...(hasOwnCache ? [] : ['YARN_ENABLE_GLOBAL_CACHE=true']),
  ];

  // Yarn does not read the settings of npm.
  const registry = [
    `url=$(npm config get registry); host=\${url#*://}`,
    `export YARN_NPM_REGISTRY_SERVER="\${url%/}" YARN_UNSAFE_HTTP_WHITELIST="\${host%%[:/]*}"`,
  ];
  const install = [
    'ca=$(npm config get cafile); [ "$ca" = null ] || export NODE_EXTRA_CA_CERTS="$ca"',
    ...(/^npmRegistryServer:/m.test(read('.yarnrc.yml')) ? [] : registry),
    `${variables.join(' ')} yarn install`,
  ].join('; ');

  // Programs that are started without Yarn find their packages only in `node_modules`.
  const settings = ['YARN_NODE_LINKER=node-modules', 'YARN_ENABLE_TELEMETRY=0'];
  const tool = { program: 'yarn', name: '@yarnpkg/cli-dist', version, settings } as const;
  return { tools: [tool], install, runOwnScripts: install, installOnPeer: install };
}
