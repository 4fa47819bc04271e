import { type AuditReport, auditProblemText, auditSentenceOf, auditShownMax } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';

interface AuditFlags extends PeerFlags {
  readonly limit?: number;
  readonly json?: boolean;
}

/** Shows who changed the system and who gave wrong passwords, the oldest first. */
export async function audit(flags: AuditFlags): Promise<void> {
  const found = await readEntries(flags);
  if (found.length === 0 && !flags.json) console.log('Nothing has happened yet.');
  for (const one of [...found].reverse()) console.log(flags.json ? JSON.stringify(one) : lineOf(one));
}

/** Returns the entries, the newest first. */
export async function readEntries(flags: AuditFlags): Promise<readonly AuditReport[]> {
  const { limit } = flags;
  if (limit === undefined) return fetchJson('/audit', flags);
  if (!Number.isInteger(limit) || limit < 1) throw new Exit(2, 'Invalid option --limit. Use a whole number from 1 on.');

  const found: AuditReport[] = [];
  for (;;) {
    const before = found.length === 0 ? '' : `&before=${found.at(-1)!.number}`;
    const count = Math.min(limit - found.length, auditShownMax);
    const page = await fetchJson<readonly AuditReport[]>(`/audit?limit=${count}${before}`, flags);
    found.push(...page);

    // An older peer gives no numbers, and only one page.
    if (found.length >= limit || page.at(-1)?.number === undefined) return found;
  }
}

function lineOf(entry: AuditReport): string {
  const { atMs, peer, host, problem, times } = entry;
  const at = new Date(atMs).toISOString().slice(0, 19).replace('T', ' ');
  const mark = problem === undefined ? '' : ` ${auditProblemText(problem)}.`;

  return `${at}  ${peer}  from ${host}: ${auditSentenceOf(entry)}${mark}${times > 1 ? ` (${times} times)` : ''}`;
}
