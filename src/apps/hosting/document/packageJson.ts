import { attempt } from '../../../foundation/base/index.ts';

/** The files of an application that say how to run it. */
export interface PlanFiles {
  has(path: string): boolean;
  read(path: string): string;
}

/** The fields of a `package.json` that matter here. */
export interface Package {
  readonly main?: string;
  readonly packageManager?: string;
  readonly workspaces?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** Lock files, with the versions of all packages. */
const locks = ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock', 'pnpm-lock.yaml'];
/** Packages that connect to `REDIS_URL`. */
const redisClients = [
  'redis',
  '@redis/client',
  'ioredis',
  'iovalkey',
  'bull',
  'bullmq',
  'bee-queue',
  '@keyv/redis',
  'selfman',
];

/** Returns an empty package if there is no file. `packageProblemIn` names an invalid one. */
export function packageIn(files: PlanFiles): Package {
  return jsonIn(files, 'package.json') ?? {};
}

/** Returns undefined for a missing or invalid file. */
export function jsonIn<T>(files: PlanFiles, path: string): T | undefined {
  const text = files.has(path) ? files.read(path) : '';
  return attempt(() => JSON.parse(text)) ?? undefined;
}

export function packagesOf({ dependencies, devDependencies }: Package): ReadonlySet<string> {
  return new Set(Object.keys({ ...dependencies, ...devDependencies }));
}

export function hasRedisClient(files: PlanFiles): boolean {
  const { dependencies = {} } = packageIn(files);
  return redisClients.some((name) => Object.hasOwn(dependencies, name));
}

/** Whether the packages are installed by pnpm, or by Yarn from version 2 on. */
function isForOtherManager(files: PlanFiles): boolean {
  if (/^(pnpm@|yarn@(?!1\.))/.test(String(packageIn(files).packageManager))) return true;
  if (files.has('package-lock.json')) return false;
  return files.has('pnpm-lock.yaml') || (files.has('yarn.lock') && /^__metadata:/m.test(files.read('yarn.lock')));
}

/** Returns why the packages cannot be installed, and what to change; undefined if nothing speaks against it. */
export function packageProblemIn(files: PlanFiles): string | undefined {
  if (files.has('package.json') && jsonIn(files, 'package.json') === undefined)
    return 'package.json is not valid JSON. Fix it.';

  const { dependencies, devDependencies, workspaces } = packageIn(files);
  const [name] =
    Object.entries({ ...dependencies, ...devDependencies }).find(([, range]) => /^workspace:/.test(range)) ?? [];
  if (name === undefined) return undefined;
  if (workspaces === undefined && !files.has('pnpm-workspace.yaml'))
    return `${name} is a workspace: dependency outside of this folder. Deploy the root of the repository, with a selfman.yaml whose command starts this package.`;

  return isForOtherManager(files)
    ? undefined
    : `${name} is a workspace: dependency, which npm cannot install. Add the lock file of pnpm or Yarn, or write "*" as its version.`;
}

/**
 * Returns the build command; empty if the peers can install the files as they are. `commands`: those of the services
 * and jobs.
 */
export function buildIn(files: PlanFiles, commands: readonly string[]): string {
  if (!files.has('package.json')) return '';

  const { scripts = {}, dependencies, workspaces } = packageIn(files);
  if (scripts['build'] !== undefined) return 'npm run build';

  // Without a lock file each peer could install other versions. The build makes one.
  const isUnlocked = dependencies !== undefined && !locks.some((name) => files.has(name));
  // Install scripts of the project, and perhaps of its workspaces, need the dev dependencies.
  const hasOwnScripts = Object.keys(scripts).some((name) => /^((pre|post)?(install|prepare)|prepublish)$/.test(name));
  const needsTool = isForOtherManager(files) || /\b(yarn|pnpm)\b/.test([...commands, ...Object.values(scripts)].join());
  return isUnlocked || hasOwnScripts || workspaces !== undefined || needsTool ? 'npm install' : '';
}
