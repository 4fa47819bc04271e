import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { commandsOf } from '../../../apps/hosting/document/index.ts';
import { releaseBytesMax } from '../../../apps/hosting/index.ts';
import { buildCommand, makePassage, makePrivate, pack, remove, unpack } from '../../../apps/runner/index.ts';
import type { Client, HostRunner } from '../runtime/index.ts';
import { buildName } from '../runtime/index.ts';
import type { Deployment } from './appAdmin.ts';

/** A deployment whose files are built first. */
export interface Build extends Deployment {
  readonly app: string;
  /** The command. */
  readonly build: string;
}

/**
 * Builds an application once, so that all its instances have the same files: installs its packages, runs its command,
 * and packs the result. Throws with the reason if that fails. `folder`: the folder for applications.
 */
export async function buildRelease(
  runner: HostRunner,
  folder: string,
  { app, plan, packed, build }: Build,
  client: Client,
): Promise<Uint8Array> {
  // The build may change the mode of its own folder, but not that of the one around it.
  const outer = join(folder, buildName + randomBytes(8).toString('hex'));
  const place = join(outer, 'app');
  makePassage(folder);
  makePrivate(outer);

  try {
    await unpack(packed, place);
    const command = await buildCommand(place, { build, commands: commandsOf(plan) });
    const code = await runner.build(app, command, place, client);
    if (code !== 0) throw new Error(`the build ended with exit code ${code}`);
    return await pack(place, releaseBytesMax);
  } finally {
    void remove(outer);
  }
}
