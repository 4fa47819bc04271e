import { failure, type Result, success } from '../../foundation/base/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { type DiskReport, type PeerReport, size, storedKinds } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { SystemClient } from '../connection/systemClient.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table } from '../core/format.ts';
import { diskMsMax } from '../core/limits.ts';

type Use = DiskReport['uses'][number];

/** Prints what each running peer stores, by kind and by application. */
export async function disk(app: string | undefined, flags: PeerFlags & { readonly json?: boolean }): Promise<void> {
  const client = new SystemClient(flags);
  const peers = (await client.status()).peers.filter(({ status }) => status === 'alive' || status === 'suspected');
  const results = await Promise.all(peers.map((peer) => reportOf(client, peer)));

  const isWanted = (use: Pick<Use, 'app'>): boolean => app === undefined || use.app === app;
  const reports = results
    .flatMap((result) => (result.ok ? result.value : []))
    .map((one) => ({ ...one, uses: one.uses.filter(isWanted), volumes: one.volumes?.filter(isWanted) ?? [] }))
    .sort((a, b) => a.peer.localeCompare(b.peer));
  const problems = results.flatMap((result) => (result.ok ? [] : result.error));

  const isEmpty = reports.every(({ uses }) => uses.length === 0);
  if (flags.json) printJson(reports);
  else if (!isEmpty) console.log(tablesOf(reports, app === undefined).join('\n\n'));

  if (problems.length > 0) throw new Exit(1, problems.join('\n'));
  if (isEmpty && !flags.json) throw new Exit(1, `No peer has files of ${app}. selfman disk lists the applications.`);
}

async function reportOf(client: SystemClient, peer: PeerReport): Promise<Result<DiskReport, string>> {
  const response = await client.fetch(peer, '/disk', { signal: AbortSignal.timeout(diskMsMax) }).catch(() => undefined);
  if (response === undefined) return failure(`Peer ${peer.name} does not answer. See selfman network.`);
  if (response.ok) return success((await response.json()) as DiskReport);
  if (response.status === 403) throw new Exit(1, await refusalIn(response));

  const reason = response.status === 404 ? 'it needs version 0.6.0.' : await refusalIn(response);
  return failure(`Peer ${peer.name} is missing: ${reason}`);
}

function tablesOf(reports: readonly DiskReport[], isWhole: boolean): readonly string[] {
  const peers = reports.map(({ peer }) => peer);
  const uses = reports.flatMap((report) => report.uses);
  const rowOf = (title: string, counts: (use: Use) => boolean): readonly string[] => [
    title,
    ...reports.map((report) => sizeOf(report.uses.filter(counts))),
  ];

  const kinds = storedKinds.filter((kind) => uses.some((use) => use.kind === kind));
  const byKind = [...kinds.map((kind) => rowOf(kind, (use) => use.kind === kind)), rowOf('total', () => true)];
  if (!isWhole) return [table(['KIND', ...peers], byKind), ...volumeTableOf(reports)];

  const apps = [...new Set(uses.flatMap(({ app }) => app ?? []))].sort();
  const byApp = apps.map((app) => rowOf(app, (use) => use.app === app));
  const disks = reports.map(diskRowOf);

  return [
    table(['PEER', 'DISK', 'FREE', 'USED', 'INODES USED'], disks),
    table(['KIND', ...peers], byKind),
    ...(apps.length > 0 ? [table(['APPLICATION', ...peers], byApp)] : []),
    ...volumeTableOf(reports),
  ];
}

/** Space that volumes have preallocated counts as used. */
function diskRowOf({ peer, totalBytes, freeBytes, inodes, freeInodes, volumes = [] }: DiskReport): readonly string[] {
  const preallocatedBytes = volumes.reduce((sum, one) => sum + one.preallocatedBytes, 0);
  const leftBytes = Math.max(0, freeBytes - preallocatedBytes);

  return [peer, size(totalBytes), size(leftBytes), usedShareOf(leftBytes, totalBytes), usedShareOf(freeInodes, inodes)];
}

/** Returns no table if there is no volume. */
function volumeTableOf(reports: readonly DiskReport[]): readonly string[] {
  const rows = reports.flatMap(({ peer, volumes = [] }) =>
    volumes.map(({ app, service, usedBytes, preallocatedBytes, limitBytes, inodes, freeInodes }) => [
      `${app}.${service}`,
      peer,
      size(usedBytes),
      size(preallocatedBytes),
      limitBytes === undefined ? '-' : size(limitBytes),
      usedShareOf(freeInodes, inodes),
    ]),
  );

  return rows.length === 0
    ? []
    : [table(['VOLUME', 'PRIMARY', 'FILES', 'PREALLOCATED', 'LIMIT', 'INODES USED'], rows.sort())];
}

function sizeOf(uses: readonly Use[]): string {
  return uses.length === 0 ? '-' : size(uses.reduce((sum, { bytes }) => sum + bytes, 0));
}

function usedShareOf(free: number, total: number): string {
  return total === 0 ? '-' : `${Math.round(100 * (1 - free / total))} %`;
}
