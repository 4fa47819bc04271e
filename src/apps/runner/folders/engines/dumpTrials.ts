/** Trials start a database from restored files, in the image of its server. They change those files. */
import { setTimeout as pause } from 'node:timers/promises';
import type { VolumeUser } from '../../workload/index.ts';
import { engineSearchMs, trialMsMax, trialServerMsMax } from '../limits.ts';
import { type DumpMethod, mysqlMethod } from './dumpScripts.ts';
import { pendingDumps, planDumps, shell } from './dumps.ts';
import { findEngines } from './engineSearch.ts';

/** A healthy server can write such a dump, as of a row that was inserted with its checks switched off. */
export class UnloadableDump extends Error {
  readonly server: VolumeUser;

  constructor(server: VolumeUser, problem: string) {
    super(problem);
    this.server = server;
  }
}

/** Tries all dumps of a backup. One whose server has stopped is left out. */
export async function tryDumps(files: string, users: () => readonly VolumeUser[], signal: AbortSignal): Promise<void> {
  const clusters = (await findEngines(files, true, [])).filter(({ engine }) => engine === 'PostgreSQL');

  const hasAllServers = (): boolean => [...pendingDumps(files).keys()].every((volume) => serverOf(volume, users()));
  for (const endMs = performance.now() + trialServerMsMax; !hasAllServers() && performance.now() < endMs;)
    await pause(engineSearchMs, undefined, { signal });

  await trySqlDumps(files, users(), signal);
  for (const { server, method } of await planDumps(clusters, users(), signal))
    await tryOne(files, server, method, signal);
}

/** Loads the dumps whose servers run now. Rejects with an `UnloadableDump`. */
export async function trySqlDumps(files: string, users: readonly VolumeUser[], signal: AbortSignal): Promise<void> {
  const servers = [...pendingDumps(files).keys()].flatMap((volume) => serverOf(volume, users) ?? []);

  for (const server of servers)
    await tryOne(files, server, mysqlMethod, signal).catch(({ message }: Error) => {
      signal.throwIfAborted();
      throw new UnloadableDump(server, message);
    });
}

function serverOf(volume: string, users: readonly VolumeUser[]): VolumeUser | undefined {
  return users.find((one) => one.isServing && one.serves(volume, mysqlMethod.servers));
}

function tryOne(files: string, server: VolumeUser, { probe }: DumpMethod, signal: AbortSignal): Promise<void> {
  return server.tryRestored(files, shell(probe), AbortSignal.any([signal, AbortSignal.timeout(trialMsMax)]));
}
