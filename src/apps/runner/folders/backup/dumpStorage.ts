import { basename, join } from 'node:path';
import type { Readable } from 'node:stream';
import { shellWord } from '../../../../foundation/base/index.ts';
import { filesName } from '../../copier/index.ts';
import type { StoreFolder } from '../../data/index.ts';
import { ErrorTail, type Machine } from '../../machine/index.ts';
import { type Dump, storeSql, takeDump } from '../engines/dumps.ts';

/** Adds dumps to a copy at rest, in which the folders of their databases are empty. Returns their size. */
export async function storeDumps(
  machine: Machine,
  folder: StoreFolder,
  dumps: readonly Dump[],
  signal: AbortSignal,
): Promise<number> {
  let bytes = 0;
  for (const dump of dumps) bytes += await takeDump(dump, (input) => store(machine, folder, dump, input), signal);

  return bytes;
}

async function store(machine: Machine, { base, own }: StoreFolder, dump: Dump, input: Readable): Promise<void> {
  const files = join(own, filesName);
  if (dump.method.format === 'sql') return storeSql(files, dump, input);

  const command = `tar -xpif - --numeric-owner -C ${shellWord(join(files, dump.path))}`;
  const request = { release: base, home: own, env: {}, input, isForData: true };
  const tail = new ErrorTail([]);
  const group = machine.start({ app: basename(base), isolation: 'container', command }, request, (chunk) =>
    tail.append(chunk),
  );

  const { code, text } = await group.ended;
  await group.kill();
  if (code !== 0) throw new Error(`the copy of ${dump.engine} cannot be stored: ${tail.explain(text)}`);
}
