import { setTimeout as pause } from 'node:timers/promises';
import {
  type BackupPartReport,
  hasFinishedRound,
  partText,
  type RepositoryReport,
} from '../../management/httpApi/index.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { reportText } from './backupList.ts';
import { problemMsMax, roundPollMs } from './limits.ts';

/** Begins a round of backups, and waits until each has passed its test restore and is protected. */
export async function backUpNow(flags: PeerFlags): Promise<void> {
  await (await fetchText('/backups', flags)).arrayBuffer();
  const reader = new PatientReader(flags, 'The backup');
  await waitFor(reader, ({ dueMs, problem }) => (dueMs === undefined ? [{ text: 'the repository', problem }] : []));

  const dueMs = (await (await fetchText('/backups', flags, 'POST')).json()) as number;

  // A round that begins later will do too.
  const rounds = new Set([dueMs]);
  const hasFinished = (part: BackupPartReport): boolean => [...rounds].some((round) => hasFinishedRound(part, round));
  const isOpen = (part: BackupPartReport): boolean => !hasFinished(part) || part.check?.problem !== undefined;
  const problemOf = (part: BackupPartReport): string | undefined =>
    hasFinished(part) ? part.check?.problem : part.problem;

  const report = await waitFor(reader, ({ parts, protection, dueMs: current = dueMs }) => {
    rounds.add(current);
    const open = parts.filter(isOpen).map((part) => ({ text: partText(part), problem: problemOf(part) }));

    const isProtected = protection === undefined || (protection.round !== undefined && rounds.has(protection.round));
    return open.length > 0 || isProtected ? open : [{ text: 'the protection', problem: protection.problem }];
  });
  console.log(reportText(report));
}

/** Returns the first report with nothing open. Throws if all that is open keeps failing. */
async function waitFor(
  reader: PatientReader,
  openIn: (report: RepositoryReport) => readonly { readonly text: string; readonly problem: string | undefined }[],
): Promise<RepositoryReport> {
  let workingMs = performance.now();
  for (let shown: string | undefined; ; await pause(roundPollMs)) {
    const report = await reader.read<RepositoryReport | null>('/backups');
    if (report === null) throw new Exit(1, 'The system has no repository. Set backup.repository in the policy.');

    const open = openIn(report);
    if (open.length === 0 && report.dueMs !== undefined) return report;

    if (open.some(({ problem }) => problem === undefined)) workingMs = performance.now();
    if (performance.now() - workingMs > problemMsMax)
      throw new Exit(1, `${reportText(report)}\nThe backup is not complete. The system keeps trying.`);

    const text = `Waiting for ${open.map((one) => one.text).join(', ') || 'the repository'}.`;
    if (text !== shown) console.error(text);
    shown = text;
  }
}
