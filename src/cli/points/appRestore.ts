import type { RestorePlanReport } from '../../management/httpApi/index.ts';
import { sinceMsOf } from '../apps/appLogs.ts';
import { change } from '../apps/apps.ts';
import { runWorkflow } from '../apps/operationFollower.ts';
import { bringBack, showServing } from '../apps/removal.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { isConfirmed } from '../core/prompt.ts';
import { type WithoutPointFlag, withoutPointQuery } from '../core/withoutPoint.ts';

interface ConfirmFlags extends PeerFlags, WithoutPointFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly as?: string;
}

interface RestoreFlags extends ConfirmFlags {
  readonly point?: string;
  readonly at?: string;
}

interface RollbackFlags extends ConfirmFlags {
  readonly to?: string;
  readonly withData?: boolean;
}

/** Without a point or a time, it brings a removed application back. */
export async function restoreApp(name: string, { point, at, ...flags }: RestoreFlags): Promise<void> {
  if (point !== undefined && at !== undefined) throw new Exit(2, 'Name either --point or --at.');
  if (point !== undefined) return restoreTo(name, { point }, flags);
  if (at !== undefined)
    return restoreTo(name, { at: new Date(Math.max(0, sinceMsOf(at, Date.now(), '--at'))).toISOString() }, flags);
  if (flags.dryRun || flags.as !== undefined) throw new Exit(2, '--dry-run and --as need --point or --at.');

  return bringBack(name, flags);
}

export function rollbackWithData(name: string, { to, withData, ...flags }: RollbackFlags): Promise<void> {
  if (!withData) throw new Exit(2, '--dry-run needs --with-data.');

  return restoreTo(name, { release: to?.replace(/^v/, '') ?? 'previous' }, flags);
}

async function restoreTo(
  name: string,
  wanted: Record<string, string>,
  { yes, dryRun, as, ...flags }: ConfirmFlags,
): Promise<void> {
  const queryOf = (target: Record<string, string>) =>
    new URLSearchParams(as === undefined ? target : { ...target, as });
  const plan = (await change(`/apps/${name}/plan-restore?${queryOf(wanted)}`, flags)) as RestorePlanReport;
  for (const line of plan.lines) console.log(line);

  if (dryRun) return;
  if (!yes && as === undefined && !(await isConfirmed(`Restore ${name}?`))) throw new Exit(1, 'Nothing was restored.');

  // A deployment in between must not change what was confirmed.
  const confirmed = { ...(plan.point === undefined ? wanted : { point: plan.point }), ...withoutPointQuery(flags) };
  await runWorkflow(`/apps/${name}/restore-data?${queryOf(confirmed)}`, 'The restore', 'Nothing was restored', flags);
  if (as !== undefined) return;

  setInterruptNote(`${name} is restored, and its start continues. selfman apps shows it.`);
  await showServing(name, flags);
}
