import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { backupEveryMs } from './limits.ts';
import type { System } from './system.ts';

export interface Workload {
  readonly name: string;
  /** The ids of the conditions that name its failure, besides those of the store and of faulty machines. */
  readonly namedBy: readonly string[];
}

/** One client at each machine posts unique names to `path`. */
export interface WriteWorkload extends Workload {
  /** Default: `shop`. */
  readonly app?: string;
  readonly path: string;
  /** Its writes go to a folder without a sync, so a fault may take the last ones. */
  readonly isUnsynced?: boolean;
  /** Returns the names that have arrived. By default a GET of `path` lists them. */
  readonly stored?: (system: System) => Iterable<string>;
}

/** Work without a request. It fails while its last result is too old. */
export interface BackgroundWorkload extends Workload {
  readonly ageMsMax: number;
  readonly lastResultMs: (system: System) => number;
}

const ofService = (name: string, app = 'shop') =>
  ['service', 'crashing', 'requests'].map((kind) => `${kind}/${app}.${name}`);
const ofData = (name: string, app = 'shop') =>
  ['database', 'read-only', 'volume-full'].map((kind) => `${kind}/${app}.${name}`);
const ofFolder = [...ofService('files'), ...ofData('files')];

export const writeWorkloads: readonly WriteWorkload[] = [
  { name: 'postgres', path: '/orders', namedBy: [...ofService('web'), ...ofData('db')] },
  { name: 'sqlite', path: '/files/notes', namedBy: ofFolder },
  { name: 'uploads', path: '/files/uploads', isUnsynced: true, namedBy: ofFolder },
  { name: 'queue', path: '/tasks', namedBy: ofService('web'), stored: ({ outside }) => outside.deliveredTasks },
  {
    name: 'container',
    app: 'box',
    path: '/cgi-bin/names',
    namedBy: [...ofService('web', 'box'), ...ofData('web', 'box')],
  },
  { name: 'payments', path: '/bank/payments', namedBy: [...ofService('bank'), 'component/shop'] },
];

export const backgroundWorkloads: readonly BackgroundWorkload[] = [
  {
    name: 'worker',
    namedBy: ofService('worker'),
    ageMsMax: 5_000,
    lastResultMs({ history, outside }) {
      const newest = history.writes.findLast(({ workload }) => workload === 'queue');
      const isIdle = newest === undefined || outside.deliveredTasks.has(newest.name);

      return isIdle ? performance.now() : outside.lastTaskMs;
    },
  },
  {
    name: 'job',
    namedBy: ['job/shop.report', ...ofData('db'), ...ofData('files')],
    ageMsMax: 75_000,
    lastResultMs: ({ outside }) => outside.lastReportMs,
  },
  {
    name: 'backup',
    namedBy: ['backup'],
    ageMsMax: 2 * backupEveryMs,
    lastResultMs: ({ backupFolder }) => lastWrittenMs(backupFolder, /\.backup$/),
  },
  {
    name: 'database backup',
    namedBy: ['database-backup/shop.db', 'database/shop.db'],
    ageMsMax: 2 * backupEveryMs,
    lastResultMs: ({ backupFolder }) => lastWrittenMs(backupFolder, /\/base-[^/]+$/),
  },
];

function lastWrittenMs(folder: string, pattern: RegExp): number {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => pattern.test(path));
  const times = paths.map((path) => statSync(join(folder, path), { throwIfNoEntry: false })?.mtimeMs ?? 0);

  return performance.now() - (Date.now() - Math.max(0, ...times));
}
