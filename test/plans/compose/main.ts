/** Compares the plans of Compose files with `docker-compose config`. Arguments: the paths of the files. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { planSchema, valuesSchema } from '../../../src/apps/hosting/document/index.ts';
import { composeAppIn } from '../../../src/cli/project/composeApp.ts';
import { InvalidFiles } from '../../../src/cli/project/invalidFiles.ts';
import { differencesOf, type ReferenceService } from './differences.ts';

type Shell = Record<string, string | undefined>;

const firstValue = 20_000;

/** Gives each variable without a default a number of its own, which is valid in most places. */
function shellFor(path: string): Shell {
  const folder = dirname(path);
  const text = existsSync(join(folder, '.env')) ? '' : readFileSync(path, 'utf8');
  const names = [...text.matchAll(/\$(?:\{([A-Za-z_]\w*)(?:\}|:?\?)|([A-Za-z_]\w*))/g)].map(
    ([, braced, bare]) => braced ?? bare,
  );
  const values = Object.fromEntries(names.map((name, index) => [name, String(firstValue + index)]));

  return { ...values, PATH: process.env['PATH'], HOME: '/nonexistent', PWD: folder };
}

/** Returns undefined for an invalid file. Volumes need no declaration, because Coolify's templates have none. */
function referenceOf(path: string, env: Shell): Record<string, ReferenceService> | undefined {
  const words = ['-f', path, 'config', '--no-consistency', '--format', 'json'];
  const { error, status, stdout } = spawnSync('docker-compose', words, { env, cwd: dirname(path), encoding: 'utf8' });
  if (error !== undefined) throw error;

  return status === 0 ? JSON.parse(stdout).services : undefined;
}

async function compare(path: string): Promise<{ readonly outcome: string; readonly details: readonly string[] }> {
  const shell = shellFor(path);
  const reference = referenceOf(path, shell);
  const validity = reference === undefined ? 'invalid' : 'valid';

  try {
    const app = await composeAppIn(dirname(path), { file: [path] }, { shell, setupOf: async () => ({ secrets: [] }) });
    const errors = [planSchema.safeParse(app.file), valuesSchema.safeParse(app.values)].flatMap(
      ({ error }) => error?.message ?? [],
    );
    const details = [...errors, ...(reference ? differencesOf(app, reference) : [])];
    if (details.length > 0) process.exitCode = 1;

    return { outcome: `${validity}, ${details.length > 0 ? 'different' : 'accepted'}`, details };
  } catch (error) {
    if (!(error instanceof InvalidFiles)) throw error;
    return {
      outcome: `${validity}, refused`,
      details: error.problems.map(({ line, text }) => `line ${line}: ${text}`),
    };
  }
}

const counts = new Map<string, number>();
for (const path of process.argv.slice(2)) {
  const { outcome, details } = await compare(resolve(path));
  counts.set(outcome, (counts.get(outcome) ?? 0) + 1);

  if (details.length > 0) console.log([`${path}: ${outcome}`, ...details].join('\n  '));
}

for (const [outcome, count] of [...counts].sort()) console.log(`${count} ${outcome}`);
