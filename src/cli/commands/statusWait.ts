import { type PeerFetch, runningPeer } from '../../httpApi/client/index.ts';
import { allCells, type StatusReport } from '../../httpApi/index.ts';
import { Exit } from '../exit.ts';
import { candidates, fetchFirst, type PeerFlags, unreachable } from '../httpClient.ts';
import { responseMsMax, statusPollMs, wholeMsMax, wholeSteadyMs } from '../limits.ts';
import { fetchThrough } from '../systemClient.ts';

/**
 * Resolves with the status after the system has had all its copies for two seconds: a peer that has just been stopped
 * is noticed only after half a second. Prints what it waits for on standard error. Exits with code 1 after ten minutes.
 */
export async function whole(flags: PeerFlags, path: string): Promise<StatusReport> {
  const endMs = performance.now() + wholeMsMax;
  let sinceMs = Number.POSITIVE_INFINITY;
  let told = '';
  for (;;) {
    const report = await statusOf(candidates(flags.http, flags.data), path);
    const missing =
      report === undefined
        ? unreachable(candidates(flags.http, flags.data), flags.data)
        : await lack(report, fetchThrough(report, flags));
    const now = performance.now();
    sinceMs = missing === '' ? Math.min(sinceMs, now) : Number.POSITIVE_INFINITY;
    if (report !== undefined && now - sinceMs >= wholeSteadyMs) return report;

    if (missing !== '' && missing !== told) console.error(`Waiting: ${missing}`);
    if (missing !== '') told = missing;
    if (now > endMs) throw new Exit(1, `Gave up after ${wholeMsMax / 60_000} minutes: ${missing}`);
    await new Promise((resolve) => setTimeout(resolve, statusPollMs));
  }
}

async function statusOf(urls: readonly string[], path: string): Promise<StatusReport | undefined> {
  const response = await fetchFirst(urls, path);
  return response?.ok ? ((await response.json()) as StatusReport) : undefined;
}

/**
 * Returns a sentence that says what the system lacks, or an empty string. Asks the leader of each cell, which knows
 * most about its members.
 */
async function lack(report: StatusReport, fetch: PeerFetch): Promise<string> {
  if (report.cells.length === 0) return 'the peer does not know any cell yet.';

  const leaders = new Set(allCells(report).map(({ leader }) => leader));
  const reports = await Promise.all([...leaders].map((name) => reportOfLeader(report, name, fetch)));
  for (const cell of allCells(report)) {
    const ofLeader = reports.find((one) => one?.self.name === cell.leader);
    const own = ofLeader && allCells(ofLeader).find((one) => one.cell === cell.cell);
    const missing = lackOf(own ?? cell);
    if (missing !== '') return `cell ${cell.cell} ${missing}.`;
  }

  return '';
}

/** Undefined if the leader does not answer. */
async function reportOfLeader(report: StatusReport, name: string, fetch: PeerFetch): Promise<StatusReport | undefined> {
  const leader = runningPeer(report, name);
  if (leader?.status !== 'alive' || name === report.self.name) return report;

  return fetch(leader, '/status', { signal: AbortSignal.timeout(responseMsMax) })
    .then((response) => response.json() as Promise<StatusReport>)
    .catch(() => undefined);
}

/** Returns what a cell lacks, worded to follow its name in a sentence, or an empty string. */
export function lackOf({ leader, members, survivesFailuresNow, repairs }: StatusReport['cells'][number]): string {
  if (leader === '') return 'has no leader';
  if (repairs.length > 0) return `does not have all its copies: ${repairs.join('; ')}`;
  const most = Math.floor((members.length - 1) / 2);
  return survivesFailuresNow >= most
    ? ''
    : `survives ${most} failure${most === 1 ? '' : 's'} when complete, but only ${survivesFailuresNow} now`;
}
