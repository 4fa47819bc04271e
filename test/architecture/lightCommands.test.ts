import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

/** Commands that ask a running peer over HTTP. Operators call them in loops, beside peers that need the CPU. */
const commands = [
  'commands/backup',
  'commands/cellAdmin',
  'commands/cluster',
  'commands/components',
  'maintenance/leave',
  'commands/policy',
  'commands/recover',
  'commands/redis',
  'commands/ring',
  'commands/status',
  'commands/watch',
];

/** The packages that a module loads at its start, with all that they load. */
function packagesOf(module: string, seen = new Set<string>()): Set<string> {
  if (seen.has(module)) return seen;
  seen.add(module);
  const statements = readFileSync(module, 'utf8').matchAll(/^(?:import|export) (?!type )[^;]*?from '(\..*?)';/gm);
  for (const [, path] of statements) packagesOf(join(dirname(module), path!), seen);
  return seen;
}

test.each(commands)('the command %s starts without loading a peer', (command) => {
  const loaded = [...packagesOf(`src/cli/${command}.ts`)];
  expect(loaded).toContain(`src/cli/${command}.ts`);
  expect(
    loaded.filter((path) =>
      /^src\/(peer\/(?!folder|health|maintenance|backupFiles)|store\/cell\/|simulator\/)/.test(path),
    ),
  ).toEqual([]);
});
