import { join } from 'node:path';
import { build } from 'rolldown';

const root = join(import.meta.dirname, '../..');

/**
 * Imports a TypeScript file below `test`, which Node 20 cannot run. The bundle is as deep in the checkout as its
 * source, so it finds the same root.
 */
export async function importTestModule(path) {
  const file = join(root, '.cache', `${path}.mjs`);
  await build({ input: join(root, 'test', path), platform: 'node', output: { file } });

  return import(file);
}
