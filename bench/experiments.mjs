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
 * repeat a run do so for `--seeds` seeds from `--seed` on. An experiment with `parts` also takes `--part NAME` and
 * `--small`. Such a run prints its result, and does not store it.
 */
export async function runExperiments(bench, head, script) {
  const folder = new URL(`./${bench}/`, import.meta.url);
  const results = new URL(`./results/${bench}/`, import.meta.url);
  const names = experimentsIn(folder);
  const options = {
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '1' },
    trace: { type: 'string' },
    part: { type: 'string' },
    small: { type: 'boolean', default: false },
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
    console.error(
      `${wrong}: npm run bench -- ${bench} [${names.join(' | ')}] [--seed 1] [--seeds 1] [--trace PATH] [--part NAME] [--small]`,
    );
    process.exit(2);
  }
  const trace = values.trace === undefined ? [] : ['--trace', values.trace];
  // The result names the trace, but not its folder.
  const shown = values.trace === undefined ? [] : ['--trace', basename(values.trace)];
  const count = seeds === 1 ? [] : ['--seeds', String(seeds)];
  const part = values.part === undefined ? [] : ['--part', values.part];
  const reductions = values.small ? [...part, '--small'] : part;
  const isWhole = reductions.length === 0;
  const command = (name) =>
    ['npm run bench --', bench, name, '--seed', seed, ...count, ...shown, ...reductions]
      .filter((one) => one !== '')
      .join(' ');
  if (values.case) return runOne(positionals[0]);

  const chosen = positionals.length === 0 ? names : positionals;
  let failed = false;
  for (const name of chosen) {
    const child = fork(script, ['--case', name, '--seed', String(seed), ...count, ...trace, ...reductions], {
      execArgv: [`--max-old-space-size=${heapMb}`, `--max-semi-space-size=${youngMb}`],
    });
    const code = await new Promise((resolve) => child.on('exit', resolve));
    failed ||= code !== 0;
  }
  if (isWhole) writeOverview(results, head(command('')), names);
  process.exit(failed ? 1 : 0);

  /** Runs one experiment in this process. */
  async function runOne(name) {
    const isTypeScript = existsSync(new URL(`${name}.ts`, folder));
    const { experiment } = await import(new URL(`${name}.${isTypeScript ? 'ts' : 'mjs'}`, folder).href);
    if (!isWhole) checkPart(name, experiment, values.part);

    const startedMs = performance.now();
    const result = await experiment.run({ seed, seeds, trace: values.trace, part: values.part, isSmall: values.small });
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    console.log(printed(experiment, result, command(name), seconds));
    if (isWhole) await writeResult(results, name, experiment, result, command(name), seconds);
  }
}

/** Exits with a message unless the experiment can run in a reduced form. */
function checkPart(name, { parts }, part) {
  if (parts !== undefined && (part === undefined || parts.includes(part))) return;

  if (parts === undefined) console.error(`The experiment ${name} has no parts. Run it without --part and --small.`);
  else console.error(`Invalid --part ${part}. Use one of ${parts.join(', ')}.`);
  process.exit(2);
}

function experimentsIn(folder) {
  const isExperiment = (file) => readFileSync(new URL(file, folder), 'utf8').includes('export const experiment');
  return readdirSync(folder)
    .filter((file) => /\.(mjs|ts)$/.test(file) && isExperiment(file))
    .map((file) => file.replace(/\.\w+$/, ''))
    .sort();
}
