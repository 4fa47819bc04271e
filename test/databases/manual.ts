import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { program } from '../../bench/hosting/deployedApps.mjs';
import { readGuide } from '../manual/guideBlock.ts';
import type { DatabaseSystem } from './databaseSystem.ts';

const manual = readGuide('operate/databases') + readGuide('reference/databases');

/** Returns the blocks of code below a heading of the manual. */
export function blocksBelow(heading: string): string[] {
  const section = manual.split(/^##+ /m).find((one) => one.startsWith(`${heading}\n`))!;
  return [...section.matchAll(/^```\w+\n(.*?)^```/gms)].map(([, code]) => code!);
}

/** Runs lines of the manual in a shell, in which `selfman` reaches the system. */
export async function runLines(
  apps: DatabaseSystem,
  lines: string,
  variables: object = {},
  cwd = apps.folder,
): Promise<string> {
  const selfman = `selfman() {
    if [ "$1" = run ]; then shift; "$NODE" "$PROGRAM" run --data "$DATA" "$@"; else "$NODE" "$PROGRAM" "$@" --data "$DATA"; fi
  }`;
  const env = { ...process.env, ...variables, NODE: process.execPath, PROGRAM: program, DATA: apps.running[0].data };
  return (await promisify(execFile)('sh', ['-ec', `${selfman}\n${lines}`], { env, cwd })).stdout;
}
