import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellWord } from '../../src/foundation/base/index.ts';
import type { AppReport } from '../../src/management/httpApi/index.ts';
import type { Machine } from '../testBed/machine.ts';
import { commandMsMax } from '../testBed/terminal.ts';

export type Files = Readonly<Record<string, string>>;

export function writeFiles(folder: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
}

/** Deploys a folder with exactly these files, and returns the output. */
export function deployFiles(machine: Machine, app: string, files: Files, options = ''): Promise<string> {
  rmSync(join(machine.home, app), { recursive: true, force: true });
  writeFiles(join(machine.home, app), files);

  return machine.selfman(`deploy ./${app} ${options}`, commandMsMax);
}

/** Runs a line in a new container of a service, and returns its output. */
export async function runIn(machine: Machine, app: string, service: string, line: string): Promise<string> {
  return (await machine.selfman(`run --service ${service} ${app} -- ${shellWord(line)} < /dev/null`)).trim();
}

export async function reportOf(machine: Machine, app: string): Promise<AppReport> {
  return JSON.parse(await machine.selfman(`apps ${app} --json`))[0];
}

export async function instanceOf(
  machine: Machine,
  app: string,
  service: string,
): Promise<AppReport['instances'][number]> {
  const found = (await reportOf(machine, app)).instances.find(
    (one) => one.service === service && one.state === 'ready',
  );
  if (found === undefined) throw new Error(`No instance of ${app}.${service} is ready.`);

  return found;
}

/** Runs a line in the instance of the busybox image that gets the requests, and returns its output. */
export async function shellOf(machine: Machine, app: string, line: string): Promise<string> {
  return (await machine.request(app, '/cgi-bin/sh', line.replaceAll("'", "'\\''"))).trim();
}
