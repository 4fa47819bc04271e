/* Real I/O completes in real time. So simulated peers get functions that do the same to real files at once. */
import fs from 'node:fs';
import filePromises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { replaceInSimulation } from '../../sdk/virtualTime/index.ts';

const names = ['appendFile', 'mkdir', 'mkdtemp', 'readdir', 'readFile', 'rename', 'rm', 'statfs', 'writeFile'] as const;

/** Returns the function that ends this use. */
export function useVirtualFiles(): () => void {
  const restorers = [
    ...names.map((name) =>
      replaceInSimulation(filePromises, name, async (_, ...args) => Reflect.apply(fs[`${name}Sync`], fs, args)),
    ),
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
