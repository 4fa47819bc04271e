import { Counter, Gauge, Registry } from 'prom-client';
import {
  type JobStatus,
  noRelease,
  quantile,
  type RunnerReport,
  type StreamCounters,
} from '../../../apps/hosting/index.ts';
import {
  type CopyReport,
  type DataReport,
  type HealthReport,
  type StatusReport,
  unavailableCells,
} from '../../../management/httpApi/index.ts';
import type { Totals } from '../monitor/index.ts';
import { addDataMetrics } from './dataMetrics.ts';
import { addHealthMetrics } from './healthMetrics.ts';
import { addJobMetrics } from './jobMetrics.ts';
import { addResourceMetrics, latencyMetric } from './resourceMetrics.ts';
import { addStreamMetrics } from './streamMetrics.ts';

type CopyFigure = Exclude<keyof CopyReport, 'role'>;

const levelsOfCopies = {
  entriesBehind: 'Log entries that are committed but not applied here yet',
  timeAheadMs: 'Deprecated: use selfman_copy_time_ahead_seconds',
  undecided: 'Transactions across several cells that are prepared but not decided',
  reserved: 'Keys reserved by eager locks',
} as const satisfies Partial<Record<CopyFigure, string>>;

const countsOfCopies: Readonly<Record<Exclude<CopyFigure, keyof typeof levelsOfCopies>, string>> = {
  votes: 'Yes votes in transactions across several cells',
  entries: 'Log entries that this copy proposed',
  groups: 'Groups of operations in the log entries that it proposed',
  elections: 'Elections in which it was a candidate',
  readsByLease: 'Reads that it answered by its lease',
  readsByQuorum: 'Reads that it answered after asking a majority',
  readsByIndex: 'Gets that it answered as a follower, at the log index of its leader',
  readsNear: 'Reads that it answered with possibly old data, as a follower read',
  leaseRefusals: 'Candidates that it rejected because it had granted a lease',
  snapshotsSent: 'Snapshots that it sent to other members',
  snapshotsInstalled: 'Snapshots that it installed from other members',
  checkpoints: 'Checkpoints that it wrote',
  scrubs: 'Scrubbing rounds, which compare the rows of all members',
  differences: 'Scrubbing rounds that found different rows',
};

/**
 * Converts a report to the text format of Prometheus. Each call uses a new registry, because the peer keeps the values.
 */
export async function metricsOf(
  report: StatusReport,
  apps: Pick<RunnerReport, 'instances' | 'traffic' | 'refusals'> & { readonly jobs?: readonly JobStatus[] } = {
    instances: [],
    traffic: [],
  },
  streams: ReadonlyMap<string, StreamCounters> = new Map(),
  data: readonly DataReport[] = [],
  totals?: Totals,
  health?: HealthReport,
): Promise<{ readonly type: string; readonly text: string }> {
  const registry = new Registry();
  addApps(registry, apps);
  addRefusals(registry, apps);
  addJobMetrics(registry, apps.jobs ?? []);
  addStreamMetrics(registry, streams);
  addDataMetrics(registry, data);
  addFigures(registry, report);
  if (totals !== undefined) addResourceMetrics(registry, totals);
  if (health !== undefined) addHealthMetrics(registry, health);
  addCells(registry, report);
  addBackups(registry, report);

  const peers = new Gauge({
    name: 'selfman_peers',
    help: 'Peers as this peer sees them, by status',
    labelNames: ['status'],
    registers: [registry],
  });
  for (const { status } of report.peers) peers.inc({ status });

  const seats = new Gauge({
    name: 'selfman_program_seats',
    help: 'Peers in the process of this peer, by status. Each has its own metrics',
    labelNames: ['status'],
    registers: [registry],
  });
  const program = report.peers.find(({ id }) => id === report.self.id)?.program;
  for (const one of report.peers) if (one.program === program) seats.inc({ status: one.status });
  return {
    type: registry.contentType,
    text: (await registry.metrics()) + (totals === undefined ? '' : latencyMetric(totals)),
  };
}

/** Adds the instances of this peer. Requests count at the peer whose instance has handled them. */
function addApps(registry: Registry, { instances, traffic }: Pick<RunnerReport, 'instances' | 'traffic'>): void {
  if (instances.length + traffic.length === 0) return;

  const running = new Gauge({
    name: 'selfman_app_instances',
    help: 'Instances on this peer, by their state',
    labelNames: ['app', 'service', 'state'],
    registers: [registry],
  });
  for (const { app, service, state } of instances) if (service !== '') running.inc({ app, service, state });

  const labelNames = ['app', 'service', 'release'] as const;
  const counter = (name: string, help: string) =>
    new Counter({ name: `selfman_app_${name}_total`, help, labelNames, registers: [registry] });
  const requests = counter('requests', 'Requests to instances on this peer. Release 0: those that no instance took');
  const failures = counter('failures', 'Requests that failed, or were answered with a status from 500 on');
  const cpu = counter('cpu_seconds', 'Processor time of instances');
  const latency = new Gauge({
    name: 'selfman_app_latency_p99_seconds',
    help: '99th percentile of the time to the beginning of an answer, since the release runs here',
    labelNames,
    registers: [registry],
  });

  for (const { app, service, release, latencies, ...counts } of traffic) {
    const labels = { app, service, release };
    requests.inc(labels, counts.requests);
    failures.inc(labels, counts.failures);
    if (release === noRelease) continue;

    cpu.inc(labels, counts.cpuMs / 1_000);
    latency.set(labels, quantile(latencies, 0.99) / 1_000);
  }
}

function addRefusals(registry: Registry, { refusals = [] }: Pick<RunnerReport, 'refusals'>): void {
  if (refusals.length === 0) return;

  const refused = new Counter({
    name: 'selfman_app_refusals_total',
    help: 'Requests and connections that overload protection has refused on this peer',
    labelNames: ['app', 'service', 'reason'],
    registers: [registry],
  });
  for (const { count, ...labels } of refusals) refused.inc(labels, count);
}

function addBackups(registry: Registry, { backups }: StatusReport): void {
  if (backups === undefined) return;

  const level = (name: string, help: string, value: number): void =>
    new Gauge({ name: `selfman_backup_${name}`, help, registers: [registry] }).set(value);
  const { savedAtMs = 0, failed, isOverdue } = backups;
  level(
    'last_success_timestamp_seconds',
    'When the last complete regular backup began; 0 if there is none',
    savedAtMs / 1000,
  );
  level('failing', 'Whether the last regular backup has failed, or the next is overdue', failed || isOverdue ? 1 : 0);
}

function addFigures(registry: Registry, { figures, self }: StatusReport): void {
  const count = (name: string, help: string, value: number): void =>
    new Counter({ name: `selfman_${name}_total`, help, registers: [registry] }).inc(value);
  const level = (name: string, help: string, value: number): void =>
    new Gauge({ name: `selfman_${name}`, help, registers: [registry] }).set(value);
  count('commands', 'Commands of Redis clients', figures.commands);
  count('command_errors', 'Commands answered with an error', figures.errors);
  count('unknown_outcomes', 'Commands that timed out with an unknown outcome', figures.unknown);
  count('eventual_writes', 'Eventual writes that were acknowledged before they were done', figures.eventualTaken);
  count('eventual_lost', 'Eventual writes that were acknowledged and then lost', figures.eventualLost);
  count('client_bytes_in', 'Bytes received from clients', figures.bytesIn);
  count('client_bytes_out', 'Bytes sent to clients', figures.bytesOut);
  count('events', 'Events handled by components', figures.events);
  count('frames_dropped', 'Frames dropped because the queue to their peer was full', figures.framesDropped);
  level('eventual_owed', 'Eventual writes that are acknowledged but not done yet', figures.eventualOwed);
  level('clients', 'Clients connected', figures.clients);
  level('journal_bytes', 'Bytes of the journal on the disk', figures.journalBytes);
  level('engine_bytes', 'Bytes of the storage engine on the disk', figures.engineBytes);
  level('memory_bytes', 'Resident memory of the process', figures.memoryBytes);
  level('uptime_seconds', 'Time since the peer started', self.uptimeMs / 1000);
}

/**
 * Only peers with a replica of a cell report its metrics. Otherwise the number of series would be peers times cells.
 */
function addCells(registry: Registry, report: StatusReport): void {
  const { cells } = report;
  const unavailable = unavailableCells(report).length;
  const help = 'Cells that are unavailable as this peer sees them, also those of which it holds no copy';

  // 0 would mean that all cells are available, which a peer without any known cell cannot say.
  if (cells.length > 0) new Gauge({ name: 'selfman_cells_unavailable', help, registers: [registry] }).set(unavailable);
  const gauge = (name: string, help: string): Gauge<'cell'> =>
    new Gauge({ name: `selfman_cell_${name}`, help, labelNames: ['cell'], registers: [registry] });
  const survives = gauge('survives_failures', 'Number of processes that can fail now; below 0 the cell is unavailable');
  const epoch = gauge('epoch', 'Epoch of the configuration');
  const keys = gauge('keys', 'Keys');
  const bytes = gauge('bytes', 'Bytes of keys and values');
  const held = cells.filter(({ copy }) => copy !== undefined);

  for (const report of held) {
    const labels = { cell: report.cell };
    survives.set(labels, report.survivesFailuresNow);
    epoch.set(labels, report.epoch);
    keys.set(labels, report.keys ?? 0);
    bytes.set(labels, report.bytes ?? 0);
  }

  addCopies(registry, held);
}

/** Metrics of the replicas on this peer. */
function addCopies(registry: Registry, cells: StatusReport['cells']): void {
  const all = Object.entries({ ...levelsOfCopies, ...countsOfCopies }) as [CopyFigure, string][];
  for (const [figure, help] of all) {
    const isCount = figure in countsOfCopies;
    const name = `selfman_copy_${figure.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}${isCount ? '_total' : ''}`;
    const options = { name, help, labelNames: ['cell'], registers: [registry] };
    const metric = isCount ? new Counter(options) : new Gauge(options);
    for (const { cell, copy } of cells) if (copy !== undefined) metric.inc({ cell }, copy[figure]);
  }

  const ahead = new Gauge({
    name: 'selfman_copy_time_ahead_seconds',
    help: 'Lead of the log time over the local clock',
    labelNames: ['cell'],
    registers: [registry],
  });
  for (const { cell, copy } of cells) if (copy !== undefined) ahead.set({ cell }, copy.timeAheadMs / 1_000);

  const leads = new Gauge({
    name: 'selfman_copy_leads',
    help: 'Whether this copy leads its cell',
    labelNames: ['cell'],
    registers: [registry],
  });
  for (const { cell, copy } of cells) if (copy !== undefined) leads.set({ cell }, copy.role === 'leader' ? 1 : 0);
}
