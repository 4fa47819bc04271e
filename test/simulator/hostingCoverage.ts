/** `npm run hosting-coverage`: the share of the deciding lines that seeds of the hosting world execute. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Command, InvalidArgumentError } from 'commander';

/** The folders of `dist` that decide about each subject. */
const subjects: Readonly<Record<string, readonly string[]>> = {
  hosting: [
    'apps/hosting',
    ...['data', 'hosting', 'longOperations', 'previews', 'secrets', 'workflows'].map((name) => `peer/process/${name}`),
  ],
  backups: [
    'management/backup',
    ...['backupRounds', 'backups', 'changeLog', 'repository', 'storeRestore'].map((name) => `peer/process/${name}`),
  ],
  maintenance: ['peer/maintenance', 'peer/process/maintenance'],
};

/** These read and write formats, run restic, or belong to video. */
const leftOut = /^(apps\/hosting\/(document|video)|management\/backup\/(lines|repository|writer))\//;
/** Comments, imports, exports of names, and lines with nothing but brackets. */
const noCode = /^\s*(\/\/|\/\*|\*|import |export \{|[\])}]*[;,]?$)/;

const dist = fileURLToPath(new URL('../../dist', import.meta.url));

interface Count {
  executed: number;
  all: number;
}

/** A line counts as executed if its first token was. A file that was never loaded has no `functions`. */
function countLines(text: string, functions: readonly Profiler.FunctionCoverage[]): Count {
  const isExecuted = new Uint8Array(text.length);

  // Outer ranges come first.
  for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges))
    isExecuted.fill(Number(count > 0), startOffset, endOffset);

  const lines = [...text.matchAll(/^([ \t]*)\S.*$/gm)].filter(([line]) => !noCode.test(line));
  const executed = lines.filter((line) => isExecuted[line.index + line[1]!.length] === 1);

  return { executed: executed.length, all: lines.length };
}

/** `dist` may still have the output of a source that is gone. */
function filesIn(folder: string): readonly string[] {
  return readdirSync(join(dist, folder), { recursive: true, encoding: 'utf8' })
    .map((name) => `${folder}/${name}`)
    .filter((path) => path.endsWith('.js') && !leftOut.test(path))
    .filter((path) => existsSync(join(dist, '../src', path.replace(/\.js$/, '.ts'))));
}

async function measure(seeds: number): Promise<ReadonlyMap<string, readonly Profiler.FunctionCoverage[]>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

  const { runHostingSeed } = await import('../../dist/simulator/hosting/index.js');
  for (let seed = 1; seed <= seeds; seed++) await runHostingSeed(seed);

  const { result } = await session.post('Profiler.takePreciseCoverage');
  session.disconnect();

  return new Map(result.map(({ url, functions }) => [url, functions]));
}

async function run({ seeds }: { readonly seeds: number }): Promise<void> {
  const coverage = await measure(seeds);
  const counts = new Map<string, Count>();

  for (const [subject, folders] of Object.entries(subjects))
    for (const path of folders.flatMap(filesIn)) {
      const file = join(dist, path);
      const { executed, all } = countLines(readFileSync(file, 'utf8'), coverage.get(pathToFileURL(file).href) ?? []);

      for (const name of ['all', subject, `  ${dirname(path)}`]) {
        const sum = counts.get(name) ?? { executed: 0, all: 0 };
        counts.set(name, { executed: sum.executed + executed, all: sum.all + all });
      }
    }

  for (const [name, { executed, all }] of counts)
    console.log(`${name.padEnd(34)} ${String(Math.round((100 * executed) / all)).padStart(3)}%  ${executed} of ${all}`);
}

function countOf(text: string): number {
  if (!/^\d{1,6}$/.test(text)) throw new InvalidArgumentError('Use a whole number of up to six digits.');

  return Number(text);
}

await new Command('npm run hosting-coverage --')
  .option('--seeds <n>', 'the number of seeds, from 1 on', countOf, 40)
  .action(run)
  .parseAsync();
