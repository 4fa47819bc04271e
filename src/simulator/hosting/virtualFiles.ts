/* Real I/O completes in real time. So simulated peers get functions that do the same to real files at once. */

import fs from 'node:fs';
import filePromises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { replaceInSimulation } from '../../sdk/virtualTime/index.ts';
import { diskBytes } from './limits.ts';

const names = ['appendFile', 'mkdir', 'mkdtemp', 'readdir', 'readFile', 'rename', 'rm', 'stat', 'writeFile'] as const;

/** Returns the function that ends this use. */
export function useVirtualFiles(freeBytesOn: (machine: string) => number): () => void {
  const restorers = [
    ...names.map((name) =>
      replaceInSimulation(filePromises, name, async (_, ...args) => Reflect.apply(fs[`${name}Sync`], fs, args)),
    ),
    replaceInSimulation(filePromises, 'statfs', async ({ name }) => {
      const free = freeBytesOn(name);
      return { bsize: 1, blocks: diskBytes, bfree: free, bavail: free, files: 0, ffree: 0 };
    }),
    replaceInSimulation(fs, 'createReadStream', async function* (_, path: string) {
      yield fs.readFileSync(path);
    }),
  ];
  syncBuiltinESMExports();

  return () => {
    for (const restore of restorers) restore();
    syncBuiltinESMExports();
  };
}
