import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { change } from './apps.ts';
import { followOperation } from './operationFollower.ts';
import { parseAppName } from './serviceName.ts';

/** Runs a job now, and shows its output. `name`: `APP.JOB`. */
export async function runJob(name: string, flags: PeerFlags): Promise<void> {
  const { app, part: job } = parseAppName(name);
  if (job === undefined) throw new Exit(2, `Name a command, or a job: selfman run ${app}.JOB`);

  const { operation } = await change(`/apps/${app}/run-job?${new URLSearchParams({ job })}`, flags);
  const { state, problem } = await followOperation(operation!, 'The job', flags);
  if (state !== 'done') throw new Exit(1, `The job ${name} has not succeeded: ${problem}.`);

  console.log(`The job ${name} is done.`);
}
