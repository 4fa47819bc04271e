/**
 * Compares the store with others: the same work, in one run, on one file system. `npm run bench -- store` runs all
 * measurements, and `npm run bench -- store NAME [NAME ...] [--seconds 5] [--rounds 3]` the named ones. Each file of
 * `bench/store/` with an export `measurement` is one, and names the stores that it compares ours with.
 * Tables and plots go to `bench/results/store/`.
 *
 * `npm run bench -- store basics --against COMMIT [--seconds 5] [--rounds 9]` compares this build with that of another commit instead, and prints the ratios.
 * `npm run bench -- store basics --tls` compares peers with TLS and passwords with those without.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { requirePackages } from './shared/packages.mjs';
import { printed, writeOverview, writeResult } from './shared/report.mjs';
import { compareBuilds, compareTls } from './store/builds.mjs';
import { Lab } from './store/lab.mjs';

const folder = new URL('./store/', import.meta.url);
const results = new URL('./results/store/', import.meta.url);

const isMeasurement = (file) => readFileSync(new URL(file, folder), 'utf8').includes('export const measurement');
const names = readdirSync(folder)
  .filter((file) => file.endsWith('.mjs') && isMeasurement(file))
  .map((file) => file.slice(0, -'.mjs'.length))
  .sort();

const options = {
  seconds: { type: 'string', default: '5' },
  rounds: { type: 'string' },
  against: { type: 'string' },
  tls: { type: 'boolean', default: false },
};
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const { against, tls } = values;
const [seconds, rounds] = [Number(values.seconds), Number(values.rounds ?? (against === undefined && !tls ? 3 : 9))];
const unknown = positionals.find((name) => !names.includes(name));
if (unknown !== undefined || !(seconds >= 1) || !(rounds >= 1)) {
  const wrong = unknown === undefined ? 'Seconds and rounds are at least 1' : `There is no measurement ${unknown}`;
  console.error(
    `${wrong}: npm run bench -- store [${names.join(' | ')}] [--seconds 5] [--rounds 3] [--against COMMIT | --tls]`,
  );
  process.exit(2);
}

const chosen = positionals.length === 0 ? names : positionals;
const measurements = new Map();
for (const name of chosen) measurements.set(name, (await import(new URL(`${name}.mjs`, folder).href)).measurement);
if (tls) {
  await compareTls(results, measurements.get(chosen[0]), { seconds, rounds });
  process.exit(0);
}
if (against !== undefined) process.exit(await compareBuilds(results, against, measurements, { seconds, rounds }));
// Measurements that leave further stores, many cells or many keys behind run last.
const inOrder = [...measurements].sort(([, a], [, b]) => (a.leavesMuch ?? 0) - (b.leavesMuch ?? 0));
requirePackages([...measurements.values()].flatMap(({ beside = [] }) => beside));

const data = mkdtempSync(join(process.cwd(), 'bench-data-'));
const lab = new Lab(data, { seconds, rounds });
try {
  for (const [name, measurement] of inOrder) {
    const startedMs = performance.now();
    const result = await measurement.run(lab);
    const command = `npm run bench -- store ${name} --seconds ${seconds} --rounds ${rounds}`;
    const spent = Math.round((performance.now() - startedMs) / 1_000);
    const setting = measurement.hasOwnWorkload ? lab.machine : lab.setting;
    const whole = { ...result, method: `${setting}\n\n${result.method}` };
    console.log(printed(measurement, whole, command, spent));
    await writeResult(results, name, measurement, whole, command, spent);
  }
  const command = `npm run bench -- store --seconds ${seconds} --rounds ${rounds}`;
  const head = `# The store beside others\n\n\`${command}\`\n\n${lab.setting}`;
  if (chosen.length === names.length) writeOverview(results, head, names);
} finally {
  await lab.close();
  rmSync(data, { recursive: true, force: true });
}
