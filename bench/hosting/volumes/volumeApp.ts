import { join } from 'node:path';
import { runnerOf } from '../../../test/fixtures/containers/containerBed.ts';
import { deployFiles } from '../../../test/fixtures/containers/projects.ts';
import { pause, until } from '../../../test/fixtures/peers/processes.ts';
import type { Machine } from '../../../test/fixtures/testBed/machine.ts';
import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { mountIn } from '../../../test/fixtures/testBed/volumeFiles.ts';

export interface PartResult {
  readonly method: string;
  readonly rows: readonly (readonly (string | number)[])[];
  readonly goals: readonly unknown[];
}

export type Part = (bed: TestBed, isSmall: boolean) => Promise<PartResult>;

export interface MountedFolder {
  readonly holder: Machine;
  readonly path: string;
  /** The start of a command line on the holder that sees `path`. */
  readonly enter: string;
}

/** Each POST is a synced write. */
const server = `require('http').createServer((request, response) => {
  if (request.method === 'POST') require('fs').writeFileSync('data/note', 'x', { flush: true });
  response.end();
}).listen(process.env.PORT);`;

/** Starts a system with the application `shop`, and returns its volume. */
export async function startWithVolume(bed: TestBed, checkout?: string): Promise<MountedFolder> {
  await bed.startSystem(checkout);
  await deployFiles(bed.first, 'shop', {
    'selfman.yaml': 'services: { web: { command: node server.cjs, keep: data } }',
    'server.cjs': server,
  });

  const holder = await holderOf(bed);
  const path = join(mountIn(join(holder.home, 'a')), 'own/files');
  return { holder, path, enter: `nsenter --target ${await runnerOf(holder)} --mount` };
}

/** Waits until all copies follow. */
export function holderOf(bed: TestBed): Promise<Machine> {
  const find = async (): Promise<Machine | undefined> => {
    await pause(1_000);

    const volumes = await bed.first.data().catch(() => []);
    const isWhole = volumes.every(
      ({ state, copies }) => state === 'ok' && copies.filter((one) => one.state === 'following').length === 2,
    );
    return isWhole ? volumes.map(({ primary }) => bed.machine(primary))[0] : undefined;
  };

  return until('three copies of each volume', find, 900_000);
}
