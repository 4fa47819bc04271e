import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../foundation/base/index.ts';
import type { AppSetup } from '../../management/httpApi/index.ts';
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
  flags: ComposeFlags,
  host: ComposeHost,
): Promise<boolean> {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (!has('Dockerfile') || has('Procfile') || appFileIn(folder).isThere) return false;

  // An unreadable file must not stop an application that does not use it.
  if (!buildKey.test(attempt(() => textIn(join(folder, composeFile))) ?? '')) return false;

  const { format } = await setupOfProject(folder, flags, host);
  return format === 'none' || format === 'compose';
}

/** An environment runs as production does, unless its token may not see that. */
export function setupOfProject(folder: string, flags: ComposeFlags, host: ComposeHost): Promise<AppSetup> {
  const name = flags.name ?? nameFrom(folder);

  return host.setupOf(name).catch((error: Error) => {
    if (flags.env === undefined) throw error;
    return host.setupOf(`${name}-${flags.env}`);
  });
}
