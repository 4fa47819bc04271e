/** The floors of the house, the lowest first. A room may import only from floors below its own. */
export const floors: readonly (readonly string[])[] = [
  ['base'],
  ['component'],
  ['world', 'component/testing', 'component/async', 'component/worker'],
  ['overlay/ring', 'security'],
  [
    'overlay/gossip',
    'overlay/multicast',
    'membership',
    'component/remote',
    'peer/folder',
    'world/real',
    'world/simulated',
  ],
  ['command', 'overlay/spatialIndex'],
  ['state'],
  ['cell'],
  ['router'],
  ['records'],
  ['httpApi', 'backup', 'autopilot'],
  ['gateway', 'httpApi/client', 'hosting', 'autopilot/document'],
  ['peer', 'client', 'hosting/document', 'runner'],
  ['layers', 'backup/writer'],
  ['simulator'],
  ['peer/process', 'web/dashboard', 'web/simulator', 'simulator/guard'],
  ['simulator/explorer'],
  ['cli'],
];

/** What a room is written for: nothing but the language, promises too, Node, or a browser. */
export type Climate = 'pure' | 'promises' | 'node' | 'browser';

export const climates: Readonly<Record<string, Climate>> = {
  client: 'promises',
  layers: 'promises',
  'component/async': 'promises',
  'component/worker': 'node',
  'autopilot/document': 'node',
  'hosting/document': 'node',
  'world/real': 'node',
  security: 'node',
  'httpApi/client': 'node',
  'backup/writer': 'node',
  'peer/folder': 'node',
  'peer/process': 'node',
  'simulator/guard': 'node',
  'simulator/explorer': 'node',
  cli: 'node',
  runner: 'node',
  'web/dashboard': 'browser',
  'web/simulator': 'browser',
};

/** Which climates a room may lean on: what is not repeatable below would make what is above it so. */
export const bearable: Readonly<Record<Climate, readonly Climate[]>> = {
  pure: ['pure'],
  promises: ['pure', 'promises'],
  node: ['pure', 'promises', 'node'],
  browser: ['pure', 'promises', 'browser'],
};

/** Rooms that only one other room may enter, because they are one of two twins. */
export const onlyFrom: Readonly<Record<string, readonly string[]>> = {
  'world/real': ['peer/process'],
  'world/simulated': ['simulator'],
};

export const fileLinesMax = 600;
export const functionLinesMax = 60;

const rooms = floors.flat().sort((a, b) => b.length - a.length);

/** The room that a file of `src/` stands in, by the longest name that fits. */
export function roomOf(path: string): string | undefined {
  return rooms.find((room) => path.startsWith(`src/${room}/`));
}

export function floorOf(room: string): number {
  return floors.findIndex((floor) => floor.includes(room));
}
