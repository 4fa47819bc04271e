import type { CellReport, PeerReport, StatusReport } from '../../httpApi/index.ts';
import { watchApps } from './apps.ts';
import { element, make, write } from './element.ts';
import { count, duration, size } from './figures.ts';
import { linkAbout, watchLoops } from './loops.ts';
import { drawRing } from './ring.ts';
import { type Field, fill } from './table.ts';

const refreshMs = 1_000;
/** After this time without an answer the page says that the peer does not answer. */
const timeoutMs = 5_000;

let last: StatusReport | undefined;

/** Asks again and again while the page is visible. */
async function refresh(): Promise<void> {
  if (!document.hidden) await ask();
  setTimeout(() => void refresh(), refreshMs);
}

async function ask(): Promise<void> {
  try {
    const response = await fetch('status', { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) });
    const isReport = response.headers.get('content-type')?.includes('json') ?? false;
    if (!response.ok || !isReport)
      return say('bad', `Unexpected answer (status ${response.status}), not from this peer. Reload the page.`);
    const report = (await response.json()) as StatusReport;
    show(report);
    last = report;
  } catch {
    say('bad', 'This peer does not answer. It has stopped or cannot be reached.');
  }
}

function show(report: StatusReport): void {
  summarise(report);
  drawRing(element<SVGSVGElement>('ring'), report);
  fill(
    element('peers'),
    ['Peer', 'Program', 'State', 'Peer address', 'Redis', 'HTTP', 'Position'],
    report.peers.map(peerRow),
  );
  fill(
    element('cells'),
    ['Cell', 'Survives', 'Leader', 'Members', 'Range', 'Keys', 'Size', 'Epoch', 'Repairs'],
    report.cells.map(cellRow),
  );
  showRates(report);
}

function summarise(report: StatusReport): void {
  const { peers, cells, troubles } = report;
  const open = report.self.isInsecure
    ? ['Everyone who can reach this peer over the network can read and write all data.']
    : [];
  write(
    element('warnings'),
    [
      ...new Set([
        ...open,
        ...(report.warnings ?? []),
        ...cells.flatMap(({ warnings }) => warnings.map((text) => `${text}.`)),
      ]),
    ].join(' '),
  );
  const present = peers.filter(({ status }) => status === 'alive' || status === 'suspected').length;
  if (troubles.length > 0) return say('bad', troubles.join(' '));
  if (cells.length === 0) return say('warn', 'This peer is joining a system.');
  const survives = Math.min(...cells.map(({ survivesFailuresNow }) => survivesFailuresNow));
  const all = `${count(present, 'peer')} ${present === 1 ? 'is' : 'are'} one system`;
  if (survives < 0) return say('bad', `A cell has lost its majority: its keys are unavailable until peers come back.`);
  if ((report.reservedCell?.survivesFailuresNow ?? 0) < 0)
    return say(
      'bad',
      'The cell with the applications, users and policy has lost its majority. selfman status says what to do.',
    );
  if (cells.some(({ isFull }) => isFull))
    return say('bad', 'A disk is full, so some keys cannot be written. Free some space on it.');
  // Keys configured to have a single copy never survive a failure, so this is not reported.
  const shared = cells.filter(({ replicas }) => replicas > 1).map(({ survivesFailuresNow }) => survivesFailuresNow);
  const failures = shared.length === 0 ? survives : Math.min(...shared);
  if (failures === 0) return say('warn', `${all}, which works but survives no failure now.`);
  const except = survives < failures ? ', except for keys with a single copy' : '';
  say('good', `${all}, which survives ${count(failures, 'failure')} now${except}.`);
}

function say(state: 'good' | 'warn' | 'bad', text: string): void {
  const summary = element('summary');
  summary.dataset['state'] = state;
  write(summary, text);
}

function peerRow(peer: PeerReport): Field[] {
  const note = peer.isReplaced ? ' (replaced)' : peer.isWithoutData ? ' (no data)' : '';
  const tone = peer.status === 'alive' ? 'good' : peer.status === 'dead' ? 'bad' : 'warn';
  return [
    { text: peer.name, href: linkAbout(peer.name) },
    { text: peer.program },
    { text: peer.status + note, tone },
    { text: peer.address },
    { text: peer.redis },
    { text: peer.http, ...(peer.http !== '' && { href: `http://${peer.http}/` }) },
    { text: peer.seat },
  ];
}

function cellRow(report: CellReport): Field[] {
  const { survivesFailuresNow: survives } = report;
  const members =
    report.members.join(', ') + (report.learners.length > 0 ? ` (copies: ${report.learners.join(', ')})` : '');
  return [
    { text: report.cell, href: linkAbout(report.cell) },
    {
      text: survives < 0 ? 'unavailable' : count(survives, 'failure'),
      tone: survives < 0 ? 'bad' : survives === 0 ? 'warn' : 'good',
    },
    { text: report.leader === '' ? 'none' : report.leader, tone: report.leader === '' ? 'bad' : '' },
    { text: members },
    {
      text:
        report.databaseRange ??
        `${report.from === '' ? 'the lowest key' : report.from} … ${report.to ?? 'the highest'}`,
      tone: 'range',
    },
    { text: report.keys === undefined ? 'no copy here' : report.keys.toLocaleString('en') },
    { text: report.bytes === undefined ? 'no copy here' : size(report.bytes) },
    { text: String(report.epoch) },
    { text: report.repairs.length === 0 ? 'none' : report.repairs.join('; ') },
  ];
}

function showRates(report: StatusReport): void {
  const { self, figures } = report;
  // Measured with the peer's clock: this machine may have been suspended, and the peer returns the same report for a
  // moment.
  const seconds = last === undefined ? 0 : (self.uptimeMs - last.self.uptimeMs) / 1000;
  if (seconds === 0 && last !== undefined) return;
  const rate = (name: 'commands' | 'bytesIn' | 'bytesOut' | 'events'): number =>
    last === undefined || seconds <= 0 ? 0 : Math.max(0, (figures[name] - last.figures[name]) / seconds);
  const rows: readonly (readonly [string, string])[] = [
    ['Name', self.name],
    ['Process', String(self.processId)],
    ['Running for', duration(self.uptimeMs)],
    ['Clients', String(figures.clients)],
    ['Commands per second', rate('commands').toFixed(0)],
    ['Bytes in, out per second', `${size(rate('bytesIn'))}, ${size(rate('bytesOut'))}`],
    ['Events per second', rate('events').toFixed(0)],
    ['Journal, engine', `${size(figures.journalBytes)}, ${size(figures.engineBytes)}`],
    ['Memory', size(figures.memoryBytes)],
  ];
  const parts = rows.flatMap(([name, value]) => [make('dt', name), make('dd', value)]);
  element('rates').replaceChildren(...parts);
}

document.addEventListener('visibilitychange', () => {
  if (!document.hidden) void ask();
});
void refresh();
watchLoops();
watchApps();
