import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { attempt } from '../../src/foundation/base/index.ts';
import { readme } from '../testBed/checkout.ts';
import { eventually } from '../testBed/dataChecks.ts';
import { admitPort } from '../testBed/firewall.ts';
import type { Machine } from '../testBed/machine.ts';
import { commandMsMax } from '../testBed/terminal.ts';
import type { TestBed } from '../testBed/testBed.ts';
import { writeFiles } from './projects.ts';
import { Registry } from './registry.ts';
import { type TestImage, testImage } from './testImages.ts';

const failoverMsMax = 30_000;

/** Starts a system, and a registry with images under the names that Compose files use. */
export async function startWithImages(
  bed: TestBed,
  images: Readonly<Record<string, TestImage>>,
  ports: readonly number[] = [],
): Promise<Registry> {
  const registry = await new Registry(bed).start();
  for (const [name, image] of Object.entries(images)) await registry.push(await testImage(image), name);
  for (const { namespace } of bed.machines) for (const port of ports) admitPort(namespace, port);

  await bed.startSystem();
  return registry;
}

/** Powers each machine off in turn. `check` must pass at another one in time. */
export async function loseEachMachine(bed: TestBed, check: (survivor: Machine) => Promise<unknown>): Promise<void> {
  for (const lost of bed.machines) {
    await bed.first.selfman('status --wait', commandMsMax);
    await lost.powerOff();

    const lostMs = performance.now();
    await eventually(() => check(bed.machines.find((one) => one !== lost)!), 4 * failoverMsMax);
    const outageMs = Math.round(performance.now() - lostMs);
    console.log(`It served ${outageMs} ms after the loss of ${lost.name}.`);
    expect.soft(outageMs).toBeLessThan(failoverMsMax);

    await lost.powerOn();
  }
}

/** Gives the system a repository that all machines reach, and keeps its recovery file. */
export async function setUpBackups({ first, folder }: TestBed): Promise<void> {
  writeFiles(first.home, { 'policy.yaml': `backup:\n  repository: ${join(folder, 'repository')}\n` });
  await first.selfman('policy set policy.yaml');
  writeFiles(first.home, { 'recovery.json': await first.selfman('backups key') });
}

/** Destroys all peers, and restores the last backup into a new system on the same machines. */
export async function recoverFromTotalLoss({ first, machines }: TestBed): Promise<void> {
  for (const machine of machines) {
    await machine.powerOff();
    rmSync(join(machine.home, 'a'), { recursive: true });
  }

  for (const machine of machines) await machine.run('nft delete table inet power');
  await first.startPeer(readme('selfman start').replace('203.0.113.7', first.host));
  for (const machine of machines.slice(1)) await machine.join(first);

  await first.selfman('backups restore recovery.json --take-over', 2 * commandMsMax);
}

/** Returns the ID of the runner of a machine's peer. */
export async function runnerOf(machine: Machine): Promise<number> {
  const pids = (await machine.run(`ip netns pids ${machine.namespace}`)).trim().split('\n');
  const isRunner = (pid: string) =>
    attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.includes('runner/main.js');

  return Number(pids.find(isRunner));
}
