// `npm run drill`: see docs/internals/drill.md. Exits with 0 if all checks pass.
import { longOutages } from './checks/unnamedOutages.ts';
import { Drill } from './drill.ts';
import { saveEvidence } from './evidence.ts';
import { readOptions } from './options.ts';
import { plan } from './plan.ts';
import { System } from './system.ts';
import { tell } from './timeline.ts';
import { printVerdict } from './verdict.ts';

const { minutes, seed, faults, checkout } = readOptions();

if (process.getuid?.() !== 0) {
  console.error('The drill makes network namespaces, file systems and cgroups. Run it as root.');
  process.exit(2);
}

/** Resolves with an exit code. The listeners stay, so a second signal does not end the cleanup. */
const interruption = new Promise<number>((resolve) => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => resolve(130));
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => resolve(130));

  process.on('uncaughtException', (error) => {
    console.error(error);
    resolve(1);
  });
});

const system = new System({
  hasRepository: faults.some((name) => name.endsWith('restore')),
  hasRegistry: faults.some((name) => name.endsWith('update')),
});
const ending = new AbortController();

async function run(): Promise<number> {
  tell('drill', `seed ${seed} began at ${new Date(performance.timeOrigin).toISOString()} in ${system.bed.folder}`);

  const verdict = await new Drill(system, ending.signal).run(checkout, plan(seed, faults), minutes * 60_000);
  tell('drill', `clients saw ${longOutages(system.history).length} outages of a minute or more`);
  printVerdict(verdict);

  return Object.values(verdict).flat().length === 0 ? 0 : 1;
}

function onError(error: unknown): number {
  console.error(error);

  return 1;
}

let exitCode = await Promise.race([run(), interruption]).catch(onError);
ending.abort();

if (exitCode === 1) await saveEvidence(system).then((folder) => console.log(`The logs are in ${folder}.`), onError);

exitCode = await system.remove().then(() => exitCode, onError);
process.stdout.write('', () => process.exit(exitCode));
