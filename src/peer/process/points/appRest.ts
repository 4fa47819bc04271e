import { poll } from '../core/timeLimit.ts';
import { whenAnswered } from '../data/index.ts';
import { type HostedApps, openSessionOf } from '../hosting/index.ts';
import type { RunContext } from '../workflows/index.ts';
import { quietMs, stopMsMax } from './limits.ts';

type Run = Pick<RunContext<{ readonly app: string }, unknown>, 'input' | 'records' | 'signal' | 'say' | 'requireLease'>;

/** Resolves when nothing uses the data of an application that a workflow has stopped. Throws if that takes too long. */
export async function whenAtRest(apps: Pick<HostedApps, 'list'>, context: Run): Promise<void> {
  await Promise.all([whenStopped(apps, context), whenSessionsEnded(context)]);
}

async function whenStopped(apps: Pick<HostedApps, 'list'>, context: Run): Promise<void> {
  const name = context.input.app;
  let quietSinceMs: number | undefined;

  const hasEnded = async (): Promise<true | undefined> => {
    const app = (await whenAnswered(() => apps.list(), context)).find((one) => one.name === name);
    const isBusy = app !== undefined && (app.instances.length > 0 || app.runs.some(({ state }) => state === 'begun'));
    quietSinceMs = isBusy ? undefined : (quietSinceMs ?? performance.now());

    return (quietSinceMs !== undefined && performance.now() - quietSinceMs > quietMs) || undefined;
  };

  if (!(await poll(hasEnded, stopMsMax))) throw new Error(`the instances of ${name} do not stop`);
}

/** No further session begins, and the peers end their connections. */
async function whenSessionsEnded({ input: { app }, records, signal, say }: Run): Promise<void> {
  const hasEnded = async (): Promise<true | undefined> => {
    signal.throwIfAborted();
    const open = await records.transact((tx) => openSessionOf(tx, app));

    return (open.ok && open.value === undefined) || undefined;
  };
  if (await poll(hasEnded, quietMs)) return;

  await say(`Closing the connections of selfman proxy to ${app}, and waiting for the commands of operators to end.`);
  if (!(await poll(hasEnded, stopMsMax))) throw new Error(`a command of an operator still runs in ${app}`);
}
