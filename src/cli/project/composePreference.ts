import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../foundation/base/index.ts';
import { appFileIn, nameFrom, textIn } from './appFolder.ts';
import type { ComposeFlags, ComposeHost } from './composeApp.ts';

const buildKey = /^[^#\n]*(?<![\w-])build\s*:/m;

/**
 * Whether the Compose file counts although the folder also runs without containers, as after `docker init`. One that
 * builds nothing has only the databases for development. An existing application keeps its way.
 */
export async function prefersCompose(
  folder: string,
  composeFile: string,
  { name: givenName, env }: ComposeFlags,
  host: ComposeHost,
): Promise<boolean> {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (!has('Dockerfile') || has('Procfile') || appFileIn(folder).isThere) return false;

  // An unreadable file must not stop an application that does not use it.
  if (!buildKey.test(attempt(() => textIn(join(folder, composeFile))) ?? '')) return false;

  // An environment runs as production does, unless its token may not see that.
  const name = givenName ?? nameFrom(folder);
  const { format } = await host.setupOf(name).catch((error: Error) => {
    if (env === undefined) throw error;
    return host.setupOf(`${name}-${env}`);
  });

  return format === 'none' || format === 'compose';
}
