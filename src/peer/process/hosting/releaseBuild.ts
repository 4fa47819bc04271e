import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { commandsOf } from '../../../apps/hosting/document/index.ts';
import { localPortsOf, releaseBytesMax } from '../../../apps/hosting/index.ts';
import { buildCommand, makePassage, makePrivate, pack, remove, unpack } from '../../../apps/runner/index.ts';
import type { AppRuntime, Client } from '../runtime/index.ts';
import { buildName } from '../runtime/index.ts';
import { openSecrets } from '../secrets/index.ts';
import type { Deployment } from './appAdmin.ts';

/** A deployment whose files are built first. */
export interface Build extends Deployment {
  readonly app: string;
  /** The command. */
  readonly build: string;
}

/**
 * Builds an application once, so that all its instances have the same files: installs its packages, runs its command,
 * and packs the result. Throws with the reason if that fails. The peer must have a runner.
 */
export async function buildRelease(
  { runner, folder, seal }: AppRuntime,
  { app, plan, packed, build, before }: Build,
  client: Client,
): Promise<Uint8Array> {
  const secrets = chosenSecrets(app, plan.buildSecrets ?? [], openSecrets(before, undefined, seal));

  // The build may change the mode of its own folder, but not that of the one around it.
  const outer = join(folder, buildName + randomBytes(8).toString('hex'));
  const place = join(outer, 'app');
  makePassage(folder);
  makePrivate(outer);

  try {
    await unpack(packed, place);
    const command = await buildCommand(place, { build, commands: commandsOf(plan) });
    const code = await runner!.build({ app, command, folder: place, secrets, localPorts: localPortsOf(plan) }, client);
    if (code !== 0) throw new Error(`the build ended with exit code ${code}`);
    return await pack(place, releaseBytesMax);
  } finally {
    void remove(outer);
  }
}

function chosenSecrets(
  app: string,
  names: readonly string[],
  all: ReadonlyMap<string, string>,
): Record<string, string> {
  const missing = names.find((name) => !all.has(name));
  if (missing !== undefined)
    throw new Error(`the build needs the secret ${missing}. Run: selfman secrets set ${app} ${missing} < FILE`);

  return Object.fromEntries([...all].filter(([name]) => names.includes(name)));
}
