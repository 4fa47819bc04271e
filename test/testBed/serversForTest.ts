import { onTestFinished } from 'vitest';
import { testMsMax } from './bedForTest.ts';
import { root } from './checkout.ts';
import { Laptop } from './laptop.ts';
import { type Mirror, startMirror } from './mirror.ts';
import { Server } from './server.ts';
import { pack, unpack } from './tarball.ts';
import type { TestBed } from './testBed.ts';

/** The time limit of `machine add`, and of a test with it, which may have to build the mirror. */
export const addMsMax = 1_800_000;
export const serversMsMax = 3_600_000;

export interface Servers {
  readonly laptop: Laptop;
  readonly mirror: Mirror;
  /** The options of `machine add` for the mirror. */
  readonly mirrorOptions: string;
  server(name: string): Server;
}

/**
 * Boots new servers at these machines of a test bed, which a laptop knows as `NAME.example.org`. They end after the test.
 * `program`: the command of the laptop; by default that of the packed checkout.
 */
export async function serversForTest(bed: TestBed, names: readonly string[], program?: string): Promise<Servers> {
  const mirror = await startMirror(bed);
  const laptop = new Laptop(bed);
  await laptop.start(program ?? (await unpack(await pack(root, bed.folder), root, bed.folder)));

  const servers = new Map(names.map((name) => [name, new Server(bed.machine(name))]));

  // The last of these callbacks runs first, and before the test bed is removed.
  onTestFinished(async () => void (await Promise.all([...servers.values()].map((one) => one.powerOff()))), testMsMax);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') for (const name of names) console.error(await reportOf(laptop, name));
  }, testMsMax);

  for (const server of servers.values())
    await server.start({ ...mirror.settings, 'root/.ssh/authorized_keys': laptop.publicKey });
  for (const { name, address } of servers.values()) await laptop.meet(name, address);

  return {
    laptop,
    mirror,
    mirrorOptions: `--node-mirror ${mirror.nodeUrl} --node-checksums ${mirror.nodeChecksums}`,
    server: (name) => servers.get(name)!,
  };
}

function reportOf(laptop: Laptop, name: string): Promise<string> {
  return laptop
    .on(name, `echo The journal of ${name}:; journalctl --unit 'selfman-*' --lines 60 --output cat`)
    .catch(String);
}
