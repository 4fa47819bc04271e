type Layers = readonly (readonly string[])[];

/** Puts the names of a table below a folder. */
function below(folder: string, layers: Layers): Layers {
  return layers.map((layer) => layer.map((name) => `${folder}/${name}`));
}

const runnerLayers = below('apps/runner', [
  ['build', 'copier'],
  ['machine'],
  ['links'],
  ['workload', 'data'],
  ['ingress', 'release', 'postgres', 'folders', 'blocks'],
  ['drivers', 'volumes'],
  ['selfTest'],
]);

const processLayers = below('peer/process', [
  ['core', 'disk'],
  ['loops', 'network', 'records', 'repository', 'threads', 'workflows'],
  ['backups', 'changeLog', 'dns', 'runtime'],
  ['certificates', 'data', 'previews', 'secrets', 'security', 'video'],
  ['hosting', 'status'],
  ['alerts', 'monitor', 'sources', 'storeRestore'],
  ['backupRounds', 'metrics', 'points'],
  ['recovery', 'updates'],
  ['longOperations'],
  ['health'],
  ['maintenance'],
  ['machines'],
  ['http'],
  ['appRoutes', 'console'],
  ['operations'],
  ['httpServer'],
  ['startup'],
]);

const cliLayers = below('cli', [
  ['core'],
  ['connection', 'launch', 'simulation'],
  ['contexts', 'maintenance', 'project', 'setup', 'transfer', 'tv'],
  ['access', 'apps'],
  ['folders', 'git', 'planner', 'points', 'updates'],
  ['backups', 'deploy'],
  ['commands'],
  ['machines'],
]);

/** The layers of packages, group by group, the lowest first. A package may import only from lower layers. */
export const layers: Layers = [
  ...below('foundation', [
    ['base'],
    ['component', 'control', 'disk', 'network/protocol'],
    ['world', 'component/testing', 'component/async', 'component/worker'],
    ['overlay/ring', 'security'],
    [
      'overlay/gossip',
      'overlay/multicast',
      'membership',
      'network',
      'component/remote',
      'world/real',
      'world/simulated',
    ],
    ['overlay/spatialIndex'],
    ['overlay'],
  ]),

  ...below('store', [['command'], ['state'], ['cell'], ['router'], ['records']]),

  ...below('management', [
    ['httpApi', 'backup', 'backup/cycle', 'autopilot'],
    ['backup/bucket'],
    ['httpApi/client', 'autopilot/document', 'backup/lines', 'backup/repository'],
    ['backup/writer'],
  ]),

  ...below('redis', [['lua', 'resp'], ['gateway']]),

  ...below('apps', [['hosting/service'], ['hosting'], ['volume']]),
  ...runnerLayers,
  ['apps/runner', 'apps/hosting/document'],

  ...below('sdk', [
    ['client/remote'],
    ['appSdk/core'],
    ['client', 'virtualTime'],
    ['client/layers', 'appSdk'],
    ['client/node'],
  ]),

  ...below('video', [['stream'], ['swarm'], ['coordinator', 'playback', 'client'], ['server', 'native']]),

  ['peer/folder'],
  ['peer', 'peer/health', 'peer/maintenance', 'peer/installer', 'peer/backupFiles'],
  ['peer/server'],
  ...processLayers,
  ['peer/process'],

  ['simulator/models'],
  ['simulator'],
  ...below('simulator', [['guard', 'hosting'], ['explorer']]),

  ['web/console', 'web/player', 'web/simulator'],

  ...cliLayers,
  ['cli'],
];

/**
 * Packages without an `index.ts`. A command loads only the files that it needs, so that it starts quickly. The public
 * types of a peer are in its core, and must not lead a user's compiler to the internal ones.
 */
export const enteredByFile: readonly string[] = [...cliLayers.flat(), 'peer/process/core'];

/** Every folder below these is a package with a layer, so none can be part of a cycle. */
export const fullyLayered: readonly string[] = ['peer/process', 'cli'];

/** The allowed environment of a package: the language alone (the default), promises too, the Web APIs that both Node and browsers have, Node, or a browser. */
export type Environment = 'pure' | 'promises' | 'web' | 'node' | 'browser';

export const environments: Readonly<Record<string, Environment>> = {
  'sdk/client': 'promises',
  'sdk/client/layers': 'promises',
  'sdk/client/node': 'node',
  'sdk/appSdk': 'node',
  'sdk/virtualTime': 'node',
  'foundation/component/async': 'promises',
  'foundation/component/worker': 'node',
  'management/autopilot/document': 'node',
  'apps/hosting/document': 'node',
  'foundation/world/real': 'node',
  'foundation/disk': 'node',
  'foundation/security': 'node',
  'foundation/network': 'node',
  'management/httpApi/client': 'node',
  'management/backup/bucket': 'node',
  'management/backup/cycle': 'node',
  'peer/backupFiles': 'node',
  'management/backup/lines': 'node',
  'management/backup/repository': 'node',
  'management/backup/writer': 'node',
  'peer/folder': 'node',
  'peer/installer': 'node',
  'peer/server': 'node',
  'peer/process': 'node',
  'simulator/guard': 'node',
  'simulator/hosting': 'node',
  'simulator/explorer': 'node',
  cli: 'node',
  'apps/runner': 'node',
  ...Object.fromEntries([...runnerLayers, ...processLayers, ...cliLayers].flat().map((pkg) => [pkg, 'node'])),
  'video/server': 'node',
  'video/native': 'node',
  'video/client': 'web',
  'web/player': 'browser',
  'web/console': 'browser',
  'web/simulator': 'browser',
};

/** The environments that each one may import. A nondeterministic import would make its importer nondeterministic. */
export const importableEnvironments: Readonly<Record<Environment, readonly Environment[]>> = {
  pure: ['pure'],
  promises: ['pure', 'promises'],
  web: ['pure', 'promises', 'web'],
  node: ['pure', 'promises', 'web', 'node'],
  browser: ['pure', 'promises', 'web', 'browser'],
};

/** Packages outside Node that may import libraries, because browsers get them as a bundle. */
export const bundled: readonly string[] = ['video/client', 'web/player', 'web/console'];

/** The two implementations of `world`, and the only packages that may import each. */
export const onlyFrom: Readonly<Record<string, readonly string[]>> = {
  'foundation/world/real': ['peer/process', ...processLayers.flat()],
  'foundation/world/simulated': ['simulator', 'simulator/hosting'],
};

/** Neither limit counts comments or blank lines. */
export const fileLinesMax = 600;
export const functionLinesMax = 60;

const packages = layers.flat().sort((a, b) => b.length - a.length);

/** Returns the package of a file of `src/`. The longest matching name wins. */
export function packageOf(path: string): string | undefined {
  return packages.find((pkg) => path.startsWith(`src/${pkg}/`));
}

export function layerOf(pkg: string): number {
  return layers.findIndex((layer) => layer.includes(pkg));
}
