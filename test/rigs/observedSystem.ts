import { defaultSettings } from '../../src/management/autopilot/index.ts';
import {
  assess,
  encodeMachineReport,
  machineReportOf,
  type Observation,
  parseMachineReport,
} from '../../src/peer/health/index.ts';

export const nowMs = Date.UTC(2027, 0, 1);
export const dayMs = 86_400_000;

/** Fields that replace those of one part of a healthy system. `peer`, `load` and `machine` are those of peer b. */
export type Fault = Partial<Record<Part, object>>;
type Part =
  | 'sources'
  | 'settings'
  | 'repository'
  | 'part'
  | 'status'
  | 'cell'
  | 'peer'
  | 'load'
  | 'machine'
  | 'interval'
  | 'app'
  | 'service'
  | 'instance'
  | 'database'
  | 'folder'
  | 'certificate'
  | 'stream';

/** Returns three peers with an application, a certificate and a stream, as peer a observes them. */
export function observed(fault: Fault = {}): Observation {
  const members = ['a', 'b', 'c'];
  const ofPeer = (name: string): Fault => (name === 'b' ? fault : {});
  const peers = members.map((name) => ({
    name,
    program: name,
    version: '0.5.0',
    status: 'alive',
    ...ofPeer(name).peer,
  }));
  const cell = {
    cell: 'c1',
    replicas: 3,
    members,
    learners: [],
    leader: 'b',
    survivesFailuresNow: 1,
    repairs: [],
    warnings: [],
    ...fault.cell,
  };
  const backups = { savedAtMs: nowMs, isOverdue: false };
  const part = {
    kind: 'database',
    name: 'shop.db',
    fullMs: nowMs,
    savedMs: nowMs,
    check: { atMs: nowMs },
    ...fault.part,
  };

  return {
    nowMs,
    settings: {
      ...defaultSettings,
      backup: { folder: '/backups', repository: '/restic', everyMs: dayMs, keep: 1 },
      ...fault.settings,
    },
    status: { self: { name: 'a' }, troubles: [], peers, cells: [cell], backups, ...fault.status },
    peers: peers
      .filter(({ status }) => status === 'alive')
      .map((peer) => ({ ...published(peer.name, ofPeer(peer.name)), ...peer })),
    apps: [shop(fault)],
    backups,
    repository: { everyMs: dayMs, dueMs: nowMs, isKeySaved: true, parts: [part], ...fault.repository },
    certificates: [{ domain: 'example.org', expiresMs: nowMs + 60 * dayMs, isGiven: false, ...fault.certificate }],
    dns: {},
    streams: [{ name: 'talk', state: 'live', problem: '', ...fault.stream }],
    components: new Map([['shop', 0]]),
    quarantines: [],
    ...fault.sources,
  } as unknown as Observation;
}

/** The same system as the input of a drain. */
export function snapshot(fault: Fault = {}) {
  const observation = observed(fault);
  return { unplaceableWithout: () => [], ...observation, cells: observation.status.cells, health: assess(observation) };
}

export function interval(fields: object = {}) {
  const commands = { ended: 100, failed: 0, slow: 0 };
  return { ms: 5_000, cpuMs: 100, waitMs: 10, runnable: 2, commands, lostWrites: 0, ...requests({}), ...fields };
}

export function requests(fields: object) {
  return { requests: [{ app: 'shop', service: 'web', ended: 100, failed: 0, abandoned: 0, stalled: 0, ...fields }] };
}

function published(peer: string, fault: Fault) {
  const report = machineReportOf({
    peer,
    cores: 2,
    intervals: Array(6).fill(interval(fault.interval)),
    pendingSyncMs: 0,
    runner: { silentMs: 0, problem: '' },
    forwarded: [],
    surges: [],
    clocks: [],
    logAheadMs: 0,
    differingCells: [],
    undelivered: [],
    authorityWarning: undefined,
    ...fault.machine,
  });

  return {
    load: { syncMs: 1, diskUsed: 0.5, diskFreeBytes: 1e10, ...fault.load },
    report: parseMachineReport(encodeMachineReport(report)),
  };
}

function shop(fault: Fault) {
  const copies = ['b', 'c'].map((peer) => ({ peer, state: 'following', lag: 0 }));
  const data = { app: 'shop', state: 'ok', problem: '', primary: 'a', bytes: 0, copies };
  const folder = { ...data, service: 'web', kind: 'folder', ...fault.folder };
  const database = { ...data, service: 'db', kind: 'database', standby: 'b', backupAtMs: nowMs, ...fault.database };
  const figures = { min: 1, max: 1, requestsPerSecond: 0, latencyMs: 0, goalMs: 0 };

  return {
    name: 'shop',
    release: 1,
    releases: [{ atMs: nowMs - 10 * dayMs }],
    services: [
      { name: 'web', kind: 'program', wanted: 1, domains: ['example.org'], data: folder, ...figures, ...fault.service },
      { name: 'db', kind: 'store', engine: 'postgres', wanted: 0, domains: [], data: database, ...figures },
    ],
    instances: [
      {
        id: 'web.1',
        service: 'web',
        peer: 'a',
        state: 'ready',
        sinceMs: 0,
        restarts: 0,
        problem: '',
        ...fault.instance,
      },
    ],
    jobs: [{ name: 'tick' }],
    runs: [{ id: 'tick@1', state: 'done' }],
    ...fault.app,
  };
}
