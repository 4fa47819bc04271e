import { setTimeout as pause } from 'node:timers/promises';
import type { DataReport, StoreReport } from '../../management/httpApi/index.ts';
import { isDegraded, preallocatedBytesMin } from '../../peer/health/index.ts';
import { type ChangeRequest, sendChange } from '../connection/changeRequest.ts';
import { candidates, fetchFirst, fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { printJson, size, table } from '../core/format.ts';
import { deployPollMs, leadMsMax } from '../core/limits.ts';
import { parseServiceName } from './serviceName.ts';

/** Returns the state of a database or a folder, and its copies. */
export function dataStateText(report: DataReport): string {
  const { state, problem } = report;
  if (state === 'unused')
    return `unused, kept on ${[report.primary, ...report.copies.map(({ peer }) => peer)].join(', ')}`;

  const usual = report.isAsleep && state === 'ok' ? 'asleep' : state;
  return `${isDegraded(report) ? 'degraded' : usual}${problem && ` (${problem})`}: ${summaryOf(report)}`;
}

/** Returns the copies, the size and the last backup in one line. */
function summaryOf(report: DataReport): string {
  const { kind, isVolume, primary, standby, copies, bytes, backupAtMs, restore } = report;
  const lagText = (lag: number): string => (kind === 'database' ? size(lag) : `${(lag / 1_000).toFixed(1)} s`);
  const others = copies.map(({ peer, state, lag }) => {
    const notes = [
      peer === standby ? 'synchronous' : '',
      state === 'following' && !isVolume ? `lag ${lagText(lag ?? 0)}` : state,
    ];
    return `${peer} (${notes.filter(Boolean).join(', ')})`;
  });

  // The peer that writes the backups reports them.
  const isUnknown = report.state === 'unavailable' || copies.some(({ state }) => state === 'absent');
  const none = isUnknown ? 'no backup reported' : 'no backup';
  // The log of a database is saved more often, so it can be restored to later times.
  const label = kind === 'database' ? 'last base backup' : 'last backup';
  const backup = backupAtMs === undefined ? none : `${label} ${new Date(backupAtMs).toISOString().slice(0, 16)}Z`;
  const parts = [
    `primary ${primary}`,
    `${kind === 'database' || isVolume ? 'standbys' : 'copies'} ${others.join(' ') || 'none'}`,
  ];
  return [
    ...parts,
    bytes > 0 && size(bytes),
    ...usageNotes(report),
    backup,
    restore?.state === 'running' && 'a restore runs',
  ]
    .filter(Boolean)
    .join(', ');
}

/** Returns the figures of a volume that its size does not show, as far as they matter. */
function usageNotes({ usage }: DataReport): readonly string[] {
  if (usage === undefined) return [];

  const { preallocatedBytes, limitBytes, inodes, freeInodes } = usage;
  const notes: string[] = [];
  if (preallocatedBytes > preallocatedBytesMin) notes.push(`${size(preallocatedBytes)} preallocated`);
  if (limitBytes !== undefined) notes.push(`limit ${size(limitBytes)}`);
  if (2 * freeInodes < inodes) notes.push(`${inodes - freeInodes} of ${inodes} inodes`);

  return notes;
}

/** Returns the Redis stores that have keys. Peers of version 0.6.0 lack the route, and a lost cell must hide no other data. */
export async function fetchStores({ http, data }: PeerFlags): Promise<readonly StoreReport[]> {
  const response = await fetchFirst(candidates(http, data), '/app-stores');
  if (response?.ok) return (await response.json()) as readonly StoreReport[];

  if (response?.status !== 404) console.error('Warning: the Redis stores cannot be listed now. See selfman status.');
  return [];
}

/** Shows all databases, kept folders and stores, also those of removed applications. */
export async function listData({ json, ...flags }: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const all = await fetchJson<readonly DataReport[]>('/app-data', flags);
  if (json) return printJson(all);

  const stores = await fetchStores(flags);
  if (all.length + stores.length === 0) return console.log('There are no databases and no kept folders.');

  const kindOf = ({ kind, isVolume, major }: DataReport): string =>
    kind === 'database' ? `postgres ${major}` : isVolume ? 'volume' : kind;
  const rows = all.map((one) => [one.app, one.service, kindOf(one), dataStateText(one)]);
  const storeRows = stores.map(({ app, service, isUsed }) => [app, service, 'store', isUsed ? 'ok' : 'unused']);
  console.log(table(['APP', 'SERVICE', 'KIND', 'STATE'], [...rows, ...storeRows]));
}

export async function deleteData(name: string, separateService: string | undefined, flags: PeerFlags): Promise<void> {
  const { app, service } = parseServiceName(name, separateService);
  const { kind } = await change(app, service, '', flags, { method: 'DELETE' });
  console.log(`The ${kind} ${app}.${service} is deleted.${kind === 'database' ? ' Its backups stay.' : ''}`);
}

/** Makes a peer the primary, and waits until it is. `name`: `APP.SERVICE`. */
export async function promote(
  name: string,
  peer: string,
  { loseCommits, alone, ...flags }: PeerFlags & { readonly loseCommits?: boolean; readonly alone?: boolean },
): Promise<void> {
  const { app, service } = parseServiceName(name);
  const query = new URLSearchParams({ peer, ...(loseCommits && { 'lose-commits': '' }), ...(alone && { alone: '' }) });
  const { kind } = await change(app, service, `/lead?${query}`, flags);
  const reader = new PatientReader(flags, `The move to ${peer}`);

  for (const endMs = performance.now() + leadMsMax; performance.now() < endMs; await pause(deployPollMs)) {
    const { primary, state } = await reportOf(app, service, kind, reader);
    if (primary === peer && state !== 'unavailable') return console.log(`${peer} is the primary of ${app}.${service}.`);
  }
  throw new Exit(1, `${peer} does not serve as the primary after ${leadMsMax / 1_000} s. selfman apps shows why.`);
}

interface DataChanged {
  readonly kind: DataReport['kind'];
  readonly restore?: string;
  readonly operation?: string;
}

/** Sends a request that changes a database or a folder. `rest` follows its path. */
export function change(
  app: string,
  service: string,
  rest: string,
  flags: PeerFlags,
  request?: ChangeRequest,
): Promise<DataChanged> {
  return sendChange(`/app-data/${encodeURIComponent(app)}/${encodeURIComponent(service)}${rest}`, flags, request);
}

export async function reportOf(
  app: string,
  service: string,
  kind: DataReport['kind'],
  reader: PatientReader,
): Promise<DataReport> {
  const all = await reader.read<readonly DataReport[]>('/app-data');
  const found = all.find((one) => one.app === app && one.service === service && one.kind === kind);
  if (found === undefined) throw new Exit(1, `${app}.${service} was deleted meanwhile.`);
  return found;
}
