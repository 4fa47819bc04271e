import type { ProtectionReport } from '../../management/httpApi/index.ts';

/** Returns a line that says whether the bucket really protects the backups. */
export function protectionText({ atMs, untilMs, state, problem }: ProtectionReport): string {
  if (atMs === undefined || untilMs === undefined)
    return `The backups are not protected${problem === undefined ? ' yet: the bucket is being checked' : `: ${problem}`}.`;

  const lock = `the bucket locks them until ${timeOf(untilMs)}`;
  const text = `The backups up to ${timeOf(atMs)} are protected as state ${state}: ${lock}.`;
  return problem === undefined ? text : `${text} Later ones are not protected: ${problem}.`;
}

function timeOf(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19)}Z`;
}
