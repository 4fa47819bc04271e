import type { ProtectionReport } from '../../management/httpApi/index.ts';

/** Returns a line that says whether the bucket really protects the backups. */
export function protectionText({ atMs, untilMs, problem }: ProtectionReport): string {
  if (atMs === undefined || untilMs === undefined)
    return `The backups are not protected${problem === undefined ? ' yet: the bucket is being checked' : `: ${problem}`}.`;

  const state = `The backups up to ${timeOf(atMs)} are protected: the bucket locks them until ${timeOf(untilMs)}.`;
  return problem === undefined ? state : `${state} Later ones are not protected: ${problem}.`;
}

function timeOf(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}
