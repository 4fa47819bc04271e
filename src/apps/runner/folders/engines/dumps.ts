import { constants, readdirSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { syncPath } from '../../../../foundation/disk/index.ts';
import { hasRoom } from '../../copier/index.ts';
import { containerRoot, privateFileMode } from '../../machine/index.ts';
import type { VolumeUser } from '../../workload/index.ts';
import { withoutAccounts } from './dumpAccounts.ts';
import { type DumpMethod, mysqlLoad, mysqlMethod, postgresMethod } from './dumpScripts.ts';
import type { EngineFolder } from './engineSearch.ts';

/** A database whose server writes its part of a backup. */
export interface Dump extends EngineFolder {
  readonly method: DumpMethod;
  readonly server: VolumeUser;
}

const methods: Partial<Record<EngineFolder['engine'], DumpMethod>> = {
  'MariaDB or MySQL': mysqlMethod,
  PostgreSQL: postgresMethod,
};
const dumpPattern = /^\.dump-(.+)\.sql$/;

export function shell(script: string): readonly string[] {
  return ['/bin/sh', '-ec', script];
}

function volumeOf({ path }: EngineFolder): string {
  return path.split('/')[0]!;
}

/** Returns the databases that can be dumped now. Others are saved as files of one moment. Throws while a server starts. */
export async function planDumps(
  engines: readonly EngineFolder[],
  users: readonly VolumeUser[],
  signal: AbortSignal,
): Promise<readonly Dump[]> {
  const dumps: Dump[] = [];

  for (const folder of engines) {
    const method = methods[folder.engine];
    const server = method && users.find((one) => one.serves(volumeOf(folder), method.servers));
    // With two data directories, such as after an upgrade, it is unknown which one the server has.
    const isAmbiguous = engines.some(
      (other) => other !== folder && other.engine === folder.engine && server?.serves(volumeOf(other), method!.servers),
    );
    if (method === undefined || server === undefined || isAmbiguous) continue;
    if (!server.isServing) throw new Error(`${folder.engine} has not started yet`);

    if ((await server.execute(shell(method.probe), { signal })) === undefined)
      dumps.push({ ...folder, method, server });
  }

  return dumps;
}

/** Passes a dump to `store`, and returns its size. Throws unless both have succeeded. */
export async function takeDump(
  { engine, method, server }: Dump,
  store: (dump: Readable) => Promise<void>,
  signal: AbortSignal,
): Promise<number> {
  const output = new PassThrough();
  const storeFailure = new AbortController();
  const stored = store(output).catch((error) => storeFailure.abort(error));
  let bytes = 0;
  let onTaken = (): void => undefined;
  void stored.then(() => onTaken());

  const onOutput = (chunk: Buffer): Promise<void> | undefined => {
    bytes += chunk.length;
    if (storeFailure.signal.aborted) return undefined;

    return new Promise((resolve) => {
      onTaken = resolve;
      output.write(chunk, () => resolve());
    });
  };

  const problem = await server.execute(shell(method.save), {
    signal: AbortSignal.any([signal, storeFailure.signal]),
    onOutput,
  });
  storeFailure.signal.throwIfAborted();
  output.end();
  await stored;

  if (problem !== undefined) throw new Error(`the dump of ${engine} has failed: ${problem}`);
  storeFailure.signal.throwIfAborted();
  return bytes;
}

/** Writes SQL beside its volume, in a copy of the folder that no program uses. */
export async function storeSql(files: string, folder: EngineFolder, sql: Readable): Promise<void> {
  const path = join(files, `.dump-${volumeOf(folder)}.sql`);
  await rm(path, { recursive: true, force: true });

  const file = await open(path, 'wx', privateFileMode);
  await file.chown(containerRoot, containerRoot);

  async function* whileThereIsRoom(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      if (!hasRoom(files, chunk.length)) throw new Error('the disk has no room for the dump');
      yield chunk;
    }
  }

  await pipeline(sql, whileThereIsRoom, file.createWriteStream());
}

/** Returns the dumps that a restore has left in a folder, by their volumes. */
export function pendingDumps(files: string): ReadonlyMap<string, string> {
  const matches = readdirSync(files).map((name) => dumpPattern.exec(name));
  return new Map(matches.flatMap((match) => (match === null ? [] : [[match[1]!, join(files, match[0])] as const])));
}

/**
 * CONT-9: a dump is removed only after it was loaded whole, and its server gets no client before that.
 * `isForeign`: it is from another application, whose accounts stay out.
 */
export async function loadDump(path: string, server: VolumeUser, isForeign: boolean): Promise<void> {
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  const readFailure = new AbortController();
  const whole = file.createReadStream();
  const input = isForeign ? Readable.from(withoutAccounts(whole), { objectMode: false }) : whole;
  input.on('error', () => readFailure.abort());

  const problem = await server.execute(shell(mysqlLoad), { signal: readFailure.signal, input });
  input.destroy();
  whole.destroy();
  if (problem !== undefined) throw new Error(`its restored dump cannot be loaded: ${problem}`);

  await rm(path);
  await syncPath(dirname(path));
}
