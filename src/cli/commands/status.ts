import {
  allCells,
  type HealthReport,
  isInProgress,
  type OperationReport,
  type PeerReport,
  type ProtectionReport,
  type RepositoryReport,
  type StatusReport,
  severityLabels,
  textOfCondition,
} from '../../management/httpApi/index.ts';
import { toleranceOfCells, toleranceText } from '../../peer/health/index.ts';
import { operationsTable } from '../apps/operations.ts';
import { fetchFirst, fetchJson, lastAnswering, type PeerFlags } from '../connection/httpClient.ts';
import { majorityAdvice } from '../connection/silence.ts';
import { healthOf } from '../connection/systemHealth.ts';
import { keyRange, size, table } from '../core/format.ts';
import { protectionText } from '../core/protectionText.ts';
import { whole } from './statusWait.ts';

interface StatusFlags extends PeerFlags {
  readonly wait?: boolean;
  readonly all?: boolean;
  readonly json?: boolean;
}

/** Prints the system as one peer sees it. */
export async function status(flags: StatusFlags): Promise<void> {
  const path = flags.all ? '/status?all' : '/status';
  const report = flags.wait ? await whole(flags, path) : await fetchJson<StatusReport>(path, flags);
  const [health, operations, repository] = await Promise.all([
    healthOf(report),
    operationsOf(report),
    readRecords<RepositoryReport | null>(report, '/backups'),
  ]);
  const protection = repository?.protection;

  if (flags.json) console.log(JSON.stringify({ ...report, health, operations, protection }, undefined, 2));
  else console.log(describe(report, health, operations, protection));
}

/** Returns those in progress; none if the peer cannot list them. */
async function operationsOf(report: StatusReport): Promise<readonly OperationReport[]> {
  const all = await readRecords<readonly OperationReport[]>(report, '/operations');

  return all?.filter(isInProgress) ?? [];
}

/** Returns undefined if the peer cannot read the records of the system. */
async function readRecords<T>(report: StatusReport, path: string): Promise<T | undefined> {
  const url =
    report.reservedCell === undefined || report.reservedCell.survivesFailuresNow < 0 ? undefined : lastAnswering();
  const response = url === undefined ? undefined : await fetchFirst([url], path);

  return response?.ok ? ((await response.json().catch(() => undefined)) as T | undefined) : undefined;
}

function describe(
  report: StatusReport,
  { survives, conditions }: HealthReport,
  operations: readonly OperationReport[],
  protection: ProtectionReport | undefined,
): string {
  const { self } = report;
  const system = report.systemId === '' ? 'no system yet' : `system ${report.systemId}`;
  const parts = [`${system}, as peer ${self.name} sees it; survives now: ${toleranceText(survives)}`];
  parts.push(...conditions.map((one) => `${severityLabels[one.severity]}: ${textOfCondition(one)}`));
  parts.push(...backupText(report), ...upgradeText(report));

  // A condition names the problem.
  if (protection !== undefined && protection.problem === undefined) parts.push(protectionText(protection));

  const { eventualLost } = report.figures;
  if (eventualLost > 0)
    parts.push(
      `Lost since this peer started: ${eventualLost} eventual writes that were already acknowledged. The log of this peer says why.`,
    );

  // A peer that still waits for its system has nothing to list.
  if (report.systemId === '' && report.peers.length === 0) return parts.join('\n');

  if (operations.length > 0) parts.push('', operationsTable(operations));
  parts.push('', peersTable(report), ...hiddenText(report), '', cellsTable(report), '');
  parts.push(...adviceText(report));
  return parts.join('\n');
}

/** Returns advice about members that are down. */
function adviceText(report: StatusReport): string[] {
  const { self, peers } = report;
  const cells = allCells(report);
  const lost = majorityAdvice(report);
  if (lost.length > 0) return lost;

  const alive = peers.filter(({ status }) => status === 'alive');
  const spare = alive.filter(({ isWithoutData }) => !isWithoutData).map(({ name }) => name);
  const full = cells.filter(({ members }) => spare.every((name) => members.includes(name)));
  const away = [...new Set(full.flatMap(({ members }) => members))].filter(
    (name) => !alive.some((peer) => peer.name === name),
  );
  const mayReturn = away.filter((name) => !peers.some((peer) => peer.name === name && peer.isExpelled));
  const remedy =
    mayReturn.length > 0
      ? `Start ${mayReturn.join(' and ')} again, or add a peer. selfman expel removes a peer that is lost for good.`
      : 'Add a peer with selfman invite.';
  if (away.length > 0) return [`No other peer can take the place of ${away.join(' and ')}. ${remedy}`];

  const isFragile = cells.some(({ replicas, survivesFailuresNow }) => replicas > 1 && survivesFailuresNow === 0);
  if (isFragile && spare.length < 3)
    return [...secondCopyText(report), 'To survive the failure of a peer, run at least three peers.'];
  return [`A member is replaced after it has been dead for ${self.memberDeadMs / 1000} s.`];
}

/** Returns what a system of two peers keeps after the loss of one. */
function secondCopyText(report: StatusReport): string[] {
  const cells = allCells(report).filter(({ replicas }) => replicas > 1);
  const holders = report.peers.filter(({ status, isWithoutData }) => status !== 'left' && !isWithoutData);
  if (holders.length < 2 || cells.some(({ members }) => members.length > 1)) return [];

  const voters = [...new Set(cells.flatMap(({ members }) => members))].join(' or ');
  const isCopied = cells.every(({ learners, repairs }) => learners.length > 0 && repairs.length === 0);
  return [
    isCopied
      ? `The store stops if ${voters} fails. The other peer has a copy without a vote, and can continue from it after one command, without the newest writes.`
      : `The store stops if ${voters} fails, and no other running peer has a complete copy.`,
  ];
}

/** When the last regular backup began, unless a warning says so. */
function backupText({ backups }: StatusReport): string[] {
  if (backups?.savedAtMs === undefined || backups.failed !== undefined || backups.isOverdue) return [];
  return [`Last regular backup: ${new Date(backups.savedAtMs).toISOString().slice(0, 16).replace('T', ' ')} UTC.`];
}

/** The versions of the peers, if they differ. */
function upgradeText({ peers, version }: StatusReport): string[] {
  const present = peers.filter(({ status }) => status !== 'left' && status !== 'dead');
  if (present.every((peer) => peer.version === version)) return [];

  const names = new Map<string, string[]>();
  for (const peer of present) names.set(peer.version, [...(names.get(peer.version) ?? []), peer.name]);

  const versions = [...names].map(
    ([one, those]) => `${those.join(', ')} ${those.length === 1 ? 'runs' : 'run'} ${one}`,
  );
  return [`Upgrade under way: ${versions.join('; ')}. New features wait until all peers run the newest version.`];
}

function hiddenText({ hiddenPeers }: StatusReport): string[] {
  // Version 0.1.0 does not send this number and hides no peers.
  if (!(hiddenPeers > 0)) return [];
  const peers = hiddenPeers === 1 ? '1 peer that is' : `${hiddenPeers} peers that are`;
  return [`Not shown: ${peers} gone. selfman status --all shows all peers.`];
}

function peersTable({ peers }: StatusReport): string {
  const rows = peers.map((peer) => {
    const { name, program, version, zone, host, address, redis, http, seat } = peer;
    return [
      name,
      program,
      stateText(peer),
      version === '' ? 'unknown' : version,
      zone === '' ? '-' : zone,
      host === '' ? '-' : host,
      address,
      redis,
      http,
      seat,
    ];
  });
  return table(
    ['PEER', 'PROGRAM', 'STATE', 'VERSION', 'ZONE', 'HOST', 'PEERS AT', 'REDIS', 'HTTP', 'RING POSITION'],
    rows,
  );
}

function stateText({ status, isReplaced, isWithoutData, isExpelled }: PeerReport): string {
  if (isExpelled) return 'expelled';
  if (isReplaced) return `${status} (replaced)`;
  return isWithoutData ? `${status} (no data)` : status;
}

function cellsTable(report: StatusReport): string {
  const rows = allCells(report).map((cell) => [
    cell.cell,
    cell === report.reservedCell ? 'records of the system' : (cell.databaseRange ?? keyRange(cell.from, cell.to)),
    String(cell.epoch),
    cell.leader === '' ? 'none' : cell.leader,
    `${cell.members.length} of ${cell.replicas}`,
    cell.members.join(' ') + (cell.learners.length === 0 ? '' : ` (copies: ${cell.learners.join(' ')})`),
    toleranceText(toleranceOfCells([cell])),
    cell.keys === undefined ? 'not here' : `${cell.keys}, ${size(cell.bytes ?? 0)}`,
    cell.repairs.length === 0 ? 'nothing' : cell.repairs.join('; '),
  ]);
  return table(
    ['CELL', 'RANGE', 'EPOCH', 'LEADER', 'COPIES', 'MEMBERS', 'SURVIVES', 'KEYS, SIZE', 'BEING REPAIRED'],
    rows,
  );
}
