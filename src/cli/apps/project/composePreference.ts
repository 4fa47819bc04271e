import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { appFileIn, nameFrom, textIn } from '../appFolder.ts';
import type { ComposeHost } from './composeApp.ts';

const buildKey = /^[^#\n]*(?<![\w-])build\s*:/m;

/**
 * Whether the Compose file counts although the folder also runs without containers, as after `docker init`. One that
 * builds nothing has only the databases for development. An existing application keeps its way.
 */
export async function prefersCompose(
  folder: string,
  composeFile: string,
  givenName: string | undefined,
  host: ComposeHost,
): Promise<boolean> {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (!has('Dockerfile') || has('Procfile') || appFileIn(folder).isThere) return false;

  // An unreadable file must not stop an application that does not use it.
  if (!buildKey.test(attempt(() => textIn(join(folder, composeFile))) ?? '')) return false;

  const { format } = await host.setupOf(givenName ?? nameFrom(folder));
  return format === 'none' || format === 'compose';
}
