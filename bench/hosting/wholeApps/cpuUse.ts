import { readdirSync } from 'node:fs';
import { readProcFile } from '../../../src/apps/runner/machine/index.ts';

/** The first pattern that matches the command line of a process gives its kind. */
const patterns = {
  application: /^(\S*\/)?(apache2|php)\b/,
  database: /^(\S*\/)?(postgres|mariadbd)\b/,
  'runner or Caddy': /^\S*node\0.*runner\/main\.js|^caddy\0/,
  volumes: /^\S*node\0.*blocks\/main\.js/,
  peer: /^(selfman |\S*node\0.*\0)(start|join)\b/,
};

export type Kind = keyof typeof patterns;
export const kinds = Object.keys(patterns) as Kind[];

const tickMs = 10;

/** Returns the processor time of all processes of this computer, with that of their ended children. */
export function cpuMsByKind(): Record<Kind, number> {
  const sums = Object.fromEntries(kinds.map((kind) => [kind, 0])) as Record<Kind, number>;

  for (const pid of readdirSync('/proc').map(Number).filter(Boolean)) {
    const command = readProcFile(pid, 'cmdline');
    const kind = kinds.find((one) => patterns[one].test(command));
    const ticks = readProcFile(pid, 'stat').split(') ').at(-1)!.split(' ').slice(11, 15);

    if (kind !== undefined) for (const one of ticks) sums[kind] += tickMs * Number(one);
  }

  return sums;
}
