import { once } from 'node:events';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import type { Database } from '../hosting/index.ts';
import type { ServerContainers } from './drivers/index.ts';
import { Command } from './instance/command.ts';
import type { Workloads } from './instance/workloads.ts';
import { errorTailBytesMax, remove } from './machine/index.ts';
import { convertDirectory, type DatabaseParts } from './postgres/index.ts';
import type { CommandTask, PlacedTask } from './workload/index.ts';

/** The request to make the first copy of a managed database from the volume of a stopped container. */
export interface ConversionJob {
  readonly kind: 'conversion';
  readonly id: string;
  /** A run in that container. The job gives it its commands. */
  readonly source: CommandTask;
  /** The container and the record that the database will have. */
  readonly server: PlacedTask;
  readonly record: Database;
}

export interface ConversionHost {
  /** The folder in which tasks have theirs. */
  readonly folder: string;
  readonly workloads: Workloads;
  readonly servers: ServerContainers;
  partsOf(database: string): DatabaseParts;
}

export async function runConversion(
  host: ConversionHost,
  { source, server, record }: ConversionJob,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<undefined> {
  await convertDirectory({
    parts: host.partsOf(record.name),
    record,
    image: await host.servers.openTask(server),
    runOnVolume: (command, output, stop) => runCommand(host, { ...source, command }, output, stop),
    say,
    signal,
  });
}

async function runCommand(
  host: ConversionHost,
  task: CommandTask,
  output: Writable,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();

  const folder = join(host.folder, `${task.app}.${task.id}`);
  let errors = '';

  const print = async (chunk: Buffer, isError: boolean): Promise<void> => {
    if (isError) errors = (errors + String(chunk)).slice(-errorTailBytesMax);
    else if (!signal.aborted && !output.write(chunk)) await once(output, 'drain', { signal }).catch(() => undefined);
  };

  const command = new Command(task, folder, host.workloads, { print });
  const stop = (): void => void command.stop();
  signal.addEventListener('abort', stop);

  const code = await command.code;
  signal.removeEventListener('abort', stop);
  await remove(folder);

  const lastLine = errors.trim().split('\n').at(-1);
  if (code !== 0) throw new Error(`reading its volume ended with exit code ${code}${lastLine && `, ${lastLine}`}`);
}
