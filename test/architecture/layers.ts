/** The packages below `runner`, the lowest first. All of them need Node. */
const runnerLayers = [
  ['runner/build', 'runner/copier'],
  ['runner/machine'],
  ['runner/links'],
  ['runner/workload', 'runner/data'],
  ['runner/ingress', 'runner/release', 'runner/postgres', 'runner/folders', 'runner/blocks'],
  ['runner/drivers', 'runner/volumes'],
];

/** The layers of packages, the lowest first. A package may import only from lower layers. */
export const layers: readonly (readonly string[])[] = [
  ['base'],
  ['component', 'control', 'disk', 'lua', 'network/protocol', 'resp'],
  ['world', 'component/testing', 'component/async', 'component/worker'],
  ['overlay/ring', 'security', 'video/stream'],
  [
    'overlay/gossip',
    'overlay/multicast',
    'membership',
    'network',
    'component/remote',
    'peer/folder',
    'world/real',
    'world/simulated',
  ],
  ['command', 'overlay/spatialIndex', 'video/swarm'],
  ['state', 'overlay', 'video/coordinator', 'video/playback', 'video/client'],
  ['cell'],
  ['router'],
  ['records'],
  ['httpApi', 'backup', 'backup/cycle', 'autopilot', 'client/remote', 'hosting/service'],
  ['gateway', 'appSdk/core', 'httpApi/client', 'hosting', 'autopilot/document', 'backup/lines', 'backup/repository'],
  ['volume'],
  ...runnerLayers,
  ['peer', 'client', 'hosting/document', 'runner', 'health', 'maintenance', 'peer/installer'],
  ['client/layers', 'appSdk', 'backup/writer', 'video/server', 'video/native'],
  ['simulator', 'client/node', 'backup/files'],
  ['peer/process', 'web/console', 'web/player', 'simulator/guard'],
  ['simulator/explorer', 'web/simulator'],
  ['cli'],
];

/** The allowed environment of a package: the language alone (the default), promises too, the Web APIs that both Node and browsers have, Node, or a browser. */
export type Environment = 'pure' | 'promises' | 'web' | 'node' | 'browser';

export const environments: Readonly<Record<string, Environment>> = {
  client: 'promises',
  'client/layers': 'promises',
  'client/node': 'node',
  appSdk: 'node',
  'component/async': 'promises',
  'component/worker': 'node',
  'autopilot/document': 'node',
  'hosting/document': 'node',
  'world/real': 'node',
  disk: 'node',
  security: 'node',
  network: 'node',
  'httpApi/client': 'node',
  'backup/cycle': 'node',
  'backup/files': 'node',
  'backup/lines': 'node',
  'backup/repository': 'node',
  'backup/writer': 'node',
  'peer/folder': 'node',
  'peer/installer': 'node',
  'peer/process': 'node',
  'simulator/guard': 'node',
  'simulator/explorer': 'node',
  cli: 'node',
  runner: 'node',
  ...Object.fromEntries(runnerLayers.flat().map((pkg) => [pkg, 'node'])),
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
  'world/real': ['peer/process'],
  'world/simulated': ['simulator'],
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
