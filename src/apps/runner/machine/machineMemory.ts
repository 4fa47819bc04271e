import { readFileSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import { limitIn } from './isolation/ownCgroup.ts';
import { readProcFile } from './processTable.ts';

/** The files of the two versions of cgroups. `cached`: the fields of `memory.stat` that the kernel can take back. */
const versions = [
  {
    path: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m,
    root: '/sys/fs/cgroup/memory',
    limit: 'memory.limit_in_bytes',
    usage: 'memory.usage_in_bytes',
    cached: /^total_(?:in)?active_file (\d+)/gm,
  },
  {
    path: /^0::(.*)$/m,
    root: '/sys/fs/cgroup',
    limit: 'memory.max',
    usage: 'memory.current',
    cached: /^(?:(?:in)?active_file|slab_reclaimable) (\d+)/gm,
  },
];

/** Returns the bytes of memory of the machine, or of the tightest cgroup around the peer. Caches count as free. */
export function machineMemory(): { readonly total: number; readonly free: number } {
  const machine = { total: totalmem(), free: freemem() };
  const all = [machine, ...limitedCgroups(machine.total)];

  return { total: Math.min(...all.map(({ total }) => total)), free: Math.min(...all.map(({ free }) => free)) };
}

function* limitedCgroups(machineBytes: number): Iterable<ReturnType<typeof machineMemory>> {
  const memberships = readProcFile('self', 'cgroup');
  const version = versions.find(({ path }) => path.test(memberships));
  if (version === undefined) return;

  const { path, root, limit, usage, cached } = version;
  for (let folder = join(root, path.exec(memberships)![1]!); folder.startsWith(root); folder = dirname(folder)) {
    const total = limitIn(join(folder, limit));
    if (total >= machineBytes) continue;

    const read = (name: string): string => attempt(() => readFileSync(join(folder, name), 'utf8')) ?? '';
    const cachedBytes = [...read('memory.stat').matchAll(cached)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
    yield { total, free: Math.max(0, total - Number(read(usage)) + cachedBytes) };
  }
}
