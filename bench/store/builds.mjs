import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { builtCommit } from '../../test/fixtures/builtCommit.ts';
import { printed, writeResult } from '../shared/report.mjs';
import { Lab, machineOf, noteOf, summaries } from './lab.mjs';

/**
 * Two runs of one program may differ for their whole duration, depending on what was compiled when. So both systems are
 * restarted after this many rounds.
 */
const roundsOfSystem = 3;
const method =
  'Three peers over loopback, closed loop, 128-byte values and 10,000 keys unless a size is named. A ratio is the median over the rounds of the throughput of the first to that of the second. In each round they take turns, ' +
  'in the other order than before, and each begins when the other has come to rest. "rounds" is the lowest and the highest ratio of a round. A CPU ratio below 1 means less CPU per operation. ' +
  '"others" is the CPU that other processes of the machine took meanwhile: unless it is near 0, small differences mean nothing.';

/** These comparisons have a goal, and their results are stored. */
const storedComparisons = [
  { file: 'firstRelease', names: 'basics', commit: '0e9e201', ratioMin: 1.05 },
  { file: 'largePuts', names: 'values', commit: '5f65bcea', ratioMin: 3 },
];

/**
 * Compares this build with the build of another commit on the `jobs` of the measurements, and prints the result.
 * Returns the exit code.
 */
export async function compareBuilds(results, commit, measurements, { seconds, rounds }) {
  const without = [...measurements].find(([, { jobs }]) => jobs === undefined);
  if (without !== undefined) {
    console.error(`--against does not work for ${without[0]}. Try: npm run bench -- store basics --against ${commit}`);
    return 2;
  }
  const otherBuild = builtCommit(commit);
  const jobs = [...measurements.values()].flatMap((measurement) => measurement.jobs);
  const stores = { selfman: 'this build', 'other build': commit };
  const { result, ratios, spent } = await compared(stores, jobs, { seconds, rounds, otherBuild });
  const names = [...measurements.keys()].join(' ');
  const command = `npm run bench -- store ${names} --against ${commit} --seconds ${seconds} --rounds ${rounds}`;
  const measurement = { title: `This build beside ${commit}` };
  const stored = storedComparisons.find((one) => one.commit === commit && one.names === names);
  if (stored !== undefined) {
    const figure = Number(geometricMean(ratios).toFixed(3));
    const { file, ratioMin } = stored;
    result.goals = [{ what: 'geometric mean', figure, goal: `at least ${ratioMin}`, isMet: figure >= ratioMin }];
    await writeResult(results, file, measurement, result, command, spent);
  }
  console.log(printed(measurement, result, command, spent));
  return 0;
}

/** How much of its speed the store keeps with TLS, for each work and number of callers. */
const tlsGoals = { put: { 64: 0.85 }, get: { 64: 0.8 }, increment: { 64: 0.85 } };

/** Compares peers with TLS and passwords with those without, and writes the result. */
export async function compareTls(results, { jobs }, { seconds, rounds }) {
  const { result, ratios, spent } = await compared({ 'with TLS': 'with TLS', selfman: 'plain' }, jobs, {
    seconds,
    rounds,
  });
  const goals = jobs.flatMap(({ work, callers }, i) => {
    const least = tlsGoals[work]?.[callers];
    const figure = Number(ratios[i].toFixed(3));
    const what = `${work}, ${callers} callers: with TLS / plain`;
    return least === undefined ? [] : [{ what, figure, goal: `at least ${least}`, isMet: figure >= least }];
  });
  const command = `npm run bench -- store basics --tls --seconds ${seconds} --rounds ${rounds}`;
  const measurement = { title: 'TLS and passwords beside none' };
  const whole = { ...result, goals };
  console.log(printed(measurement, whole, command, spent));
  await writeResult(results, 'tls', measurement, whole, command, spent);
}

/** The jobs of two stores side by side; `stores` has their names in the lab and in the table. */
async function compared(stores, jobs, options) {
  const startedMs = performance.now();
  const data = mkdtempSync(join(process.cwd(), 'bench-data-'));
  try {
    const seen = await measure(data, jobs, Object.keys(stores), options);
    const { ratios, ...table } = tableOf(jobs, seen, Object.values(stores));
    const result = { method: `${machineOf(data)} ${method}`, ...table, goals: [] };
    return { result, ratios, spent: Math.round((performance.now() - startedMs) / 1_000) };
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
}

/** The rounds of each job. */
async function measure(data, jobs, stores, { rounds, ...options }) {
  const seen = jobs.map(() => []);
  for (let done = 0; done < rounds; done += roundsOfSystem) {
    const folder = join(data, String(done));
    mkdirSync(folder);
    const lab = new Lab(folder, { ...options, rounds: Math.min(roundsOfSystem, rounds - done) });
    try {
      const isReversed = (done / roundsOfSystem) % 2 === 1;
      for (const store of isReversed ? [...stores].reverse() : stores) await lab.store(store);
      for (const [i, job] of jobs.entries())
        seen[i].push(...(await lab.rounds(...stores.map((store) => [store, job]))));
    } finally {
      await lab.close();
    }
  }
  return seen;
}

function tableOf(jobs, seen, names) {
  const rows = [];
  const ratios = [];
  const cpuRatios = [];
  for (const [i, { work, title = work, lines, pipeline, callers = lines * pipeline }] of jobs.entries()) {
    const [ours, theirs] = summaries(seen[i]);
    const { ratio, ratios: all } = theirs;
    const cpuRatio = ours.cpuMicros / theirs.cpuMicros;
    const rates = [ours, theirs].map(({ rate }) => Math.round(rate));
    const spread = `${Math.min(...all).toFixed(2)} to ${Math.max(...all).toFixed(2)}`;
    const others = Math.max(ours.othersCores, theirs.othersCores).toFixed(2);
    const figures = [ratio.toFixed(3), spread, cpuRatio.toFixed(3), others, noteOf(ours, theirs)];
    rows.push([title, callers, ...rates, ...figures]);
    ratios.push(ratio);
    cpuRatios.push(cpuRatio);
  }
  const means = [geometricMean(ratios), geometricMean(cpuRatios)].map((mean) => mean.toFixed(3));
  rows.push(['geometric mean', '', '', '', means[0], '', means[1], '', '']);
  const rates = names.map((name) => `${name} /s`);
  return {
    ratios,
    rows,
    columns: ['work', 'callers', ...rates, 'ratio', 'rounds', 'CPU ratio', 'others, cores', 'generator'],
  };
}

function geometricMean(values) {
  return Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
}
