// Writes each TypeScript file of an example as JavaScript beside it. Node runs no TypeScript below node_modules.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'rolldown/utils';

const folder = join(import.meta.dirname, '../examples/overlay');

for (const name of readdirSync(folder).filter((one) => one.endsWith('.mts'))) {
  const { code, errors } = transformSync(name, readFileSync(join(folder, name), 'utf8'));
  if (errors.length > 0) throw errors[0];
  writeFileSync(join(folder, name.replace(/ts$/, 'js')), `// Generated from ${name} by the build.\n${code}`);
}
