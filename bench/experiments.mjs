import { fork } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { printed, writeOverview, writeResult } from './shared/report.mjs';

const heapMb = 11_500;
/** Holds a round of heartbeats of the largest simulation, which would otherwise all be moved to the old generation. */
const youngMb = 256;

/**
 * Runs experiments: each file of `bench/BENCH/` with an export `experiment` is one. Without names all run, each in a
 * process of its own, so that none pays for the garbage of another. Tables and plots go to `bench/results/BENCH/`.
 * `head` is the text above the overview. Everything is simulated: figures are exact for a seed. Experiments that
 * repeat a run do so for `--seeds` seeds from `--seed` on.
 */
export async function runExperiments(bench, head, script) {
  const folder = new URL(`./${bench}/`, import.meta.url);
  const results = new URL(`./results/${bench}/`, import.meta.url);
  const names = experimentsIn(folder);
  const options = {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1' },
    trace: { type: 'string' },
    case: { type: 'boolean', default: false },
  };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const seed = Number(values.seed);
  const seeds = Number(values.seeds);
  const unknown = positionals.find((name) => !names.includes(name));
  if (unknown !== undefined || !Number.isSafeInteger(seed) || !Number.isSafeInteger(seeds) || seeds < 1) {
    const wrong =
      unknown === undefined
        ? `Invalid --seed ${values.seed} or --seeds ${values.seeds}`
        : `There is no experiment ${unknown}`;
    console.error(`${wrong}: npm run bench -- ${bench} [${names.join(' | ')}] [--seed 1] [--seeds 1] [--trace PATH]`);
    process.exit(2);
  }
  const trace = values.trace === undefined ? [] : ['--trace', values.trace];
  // The result names the trace, but not its folder.
  const shown = values.trace === undefined ? [] : ['--trace', basename(values.trace)];
  const count = seeds === 1 ? [] : ['--seeds', String(seeds)];
  const command = (name) =>
    ['npm run bench --', bench, name, '--seed', seed, ...count, ...shown].filter((one) => one !== '').join(' ');
  if (values.case) return runOne(positionals[0]);

  const chosen = positionals.length === 0 ? names : positionals;
  let failed = false;
  for (const name of chosen) {
    const child = fork(script, ['--case', name, '--seed', String(seed), ...count, ...trace], {
      execArgv: [`--max-old-space-size=${heapMb}`, `--max-semi-space-size=${youngMb}`],
    });
    const code = await new Promise((resolve) => child.on('exit', resolve));
    failed ||= code !== 0;
  }
  writeOverview(results, head(command('')), names);
  process.exit(failed ? 1 : 0);

  /** Runs one experiment in this process. */
  async function runOne(name) {
    const isTypeScript = existsSync(new URL(`${name}.ts`, folder));
    if (isTypeScript) await import('../scripts/strip-types.mjs');

    const { experiment } = await import(new URL(`${name}.${isTypeScript ? 'ts' : 'mjs'}`, folder).href);
    const startedMs = performance.now();
    const result = await experiment.run({ seed, seeds, trace: values.trace });
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    console.log(printed(experiment, result, command(name), seconds));
    await writeResult(results, name, experiment, result, command(name), seconds);
  }
}

function experimentsIn(folder) {
  const isExperiment = (file) => readFileSync(new URL(file, folder), 'utf8').includes('export const experiment');
  return readdirSync(folder)
    .filter((file) => /\.(mjs|ts)$/.test(file) && isExperiment(file))
    .map((file) => file.replace(/\.\w+$/, ''))
    .sort();
}
