/** Operators who overlap, interrupt and cancel their commands. */
import { once } from 'node:events';
import type { Random } from '../../src/foundation/base/index.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from './limits.ts';
import type { System } from './system.ts';

/** Two machines deploy while a third command sets a secret. A later release may replace an earlier one. */
export async function overlapReleases(system: System, machine: Machine): Promise<void> {
  const other = system.members.find((one) => one !== machine)!;
  const outcomes = await Promise.allSettled([
    system.deploy(machine, ['migration is slow']),
    system.deploy(other, ['migration is slow']),
    machine.run(`echo ${performance.now()} | SELFMAN_DATA=./a selfman secrets set shop STAMP`, commandMsMax),
  ]);

  const problems = outcomes.flatMap((one) => (one.status === 'rejected' ? String(one.reason) : []));
  if (
    problems.length === outcomes.length ||
    !problems.every((text) => /was deployed meanwhile|a later deployment has replaced it/.test(text))
  )
    throw new Error(problems.join('\n'));

  const overlaps = await machine.selfman('run shop -- psql -Atc "select count(*) from overlaps_seen"', commandMsMax);
  if (overlaps.trim() !== '0') throw new Error('Two release commands ran at the same time.');
}

/** Presses Ctrl-C in a deployment whose migration hangs, and ends that. The next deployment would wait for it. */
export async function cancelRelease(system: System, machine: Machine, random: Random): Promise<void> {
  await system.writeRelease(machine, ['migration hangs']);
  const output = await interrupt(machine, 'deploy ./shop', 'migrating');

  const release = /(v\d+) is still being rolled out/.exec(output)![1];
  await machine.selfman(random.pick([`operations cancel shop.${release}`, 'rollback shop']), commandMsMax);
  await system.deploy(machine);
}

/** Presses Ctrl-C in a restore of production, and cancels that. The check of the writes finds one that goes on. */
export async function cancelRestore(_system: System, machine: Machine, random: Random): Promise<void> {
  await machine.selfman('backups now', commandMsMax);

  const [part, line] = random.pick([
    ['--database shop.db', 'Restoring'],
    ['--store shop.queue', 'Reading the backups'],
  ] as const);
  const output = await interrupt(machine, `backups restore ${part} --at 1s`, line);

  await machine.selfman(/To end it: selfman (.*)/.exec(output)![1]!, commandMsMax);
}

/** Sends SIGINT to a command when it has printed some words. Returns its output. */
async function interrupt(machine: Machine, words: string, awaited: string): Promise<string> {
  const child = machine.spawn(`env SELFMAN_DATA=./a selfman ${words}`);
  let output = '';

  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      output += chunk;
      if (output.includes(awaited) && !child.killed) child.kill('SIGINT');
    });

  const [code] = await once(child, 'close', { signal: AbortSignal.timeout(commandMsMax) });
  if (code !== 130) throw new Error(`selfman ${words} ended with ${code}: ${output}`);

  return output;
}
