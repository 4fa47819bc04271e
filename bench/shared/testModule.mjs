import { join } from 'node:path';
import '../../scripts/strip-types.mjs';

/** Imports a TypeScript file below `test`, which Node 20 cannot run by itself. */
export function importTestModule(path) {
  return import(join(import.meta.dirname, '../../test', path));
}
