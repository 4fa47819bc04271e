import { setTimeout as pause } from 'node:timers/promises';
import { cellsAtLeaders, type PeerFetch } from '../../management/httpApi/client/index.ts';
import type { HealthReport, StatusReport } from '../../management/httpApi/index.ts';
import { emptySources, rowOf } from '../../peer/health/index.ts';
import { candidates, fetchFirst, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { fetchThrough } from '../connection/systemClient.ts';
import { assessHere, healthOf } from '../connection/systemHealth.ts';
import { Exit } from '../core/exit.ts';
import { responseMsMax, servicesMsMax, statusPollMs, wholeMsMax, wholeSteadyMs } from '../core/limits.ts';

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
    if (report !== undefined && now - sinceMs >= wholeSteadyMs) return awaitServices(report, flags, path);

    if (missing !== '' && missing !== told) console.error(`Waiting: ${missing}`);
    if (missing !== '') told = missing;
    if (now > endMs) throw new Exit(1, `Gave up after ${wholeMsMax / 60_000} minutes: ${missing}`);
    await pause(statusPollMs);
  }
}

/** The instances of a peer that has just started are ready some seconds after its cells. */
async function awaitServices(report: StatusReport, flags: PeerFlags, path: string): Promise<StatusReport> {
  const endMs = performance.now() + servicesMsMax;
  const downIn = ({ conditions }: HealthReport) => conditions.filter(({ kind }) => kind === 'service');

  const down = downIn(await healthOf(report));
  if (down.length === 0) return report;

  console.error(`Waiting: ${down.map(({ subject }) => subject).join(', ')} may still be starting.`);
  while (performance.now() < endMs && downIn(await healthOf(report)).length > 0) await pause(statusPollMs);

  return (await statusOf(candidates(flags.http, flags.data), path)) ?? report;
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

  const { cells } = await cellsAtLeaders(report, fetch, responseMsMax);

  const ofCells = awaitedIn(assessHere({ ...report, cells, reservedCell: undefined }, emptySources));
  return ofCells ?? awaitedIn(await healthOf(report)) ?? '';
}

function awaitedIn({ conditions }: HealthReport): string | undefined {
  const cause = conditions.find((condition) => rowOf(condition)?.isAwaited)?.cause;
  return cause?.replace(/^./, (first) => first.toLowerCase());
}
