import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { isMirror } from '../../peer/server/index.ts';
import type { SshRoute } from '../connection/sshForwarding.ts';
import { Exit } from '../core/exit.ts';
import type { NodeFlags } from '../maintenance/nodeOptions.ts';
import { machinesMax } from './limits.ts';
import { parseTarget } from './target.ts';

export interface AddFlags extends NodeFlags {
  readonly identity?: string;
  readonly postgres?: number;
  readonly pgdg?: boolean;
  readonly pgdgMirror?: string;
  readonly public?: boolean;
  readonly check?: boolean;
}

export function routesOf(targets: readonly string[], { identity }: AddFlags): readonly SshRoute[] {
  if (targets.length > machinesMax)
    throw new Exit(2, `${targets.length} machines were given. Add at most ${machinesMax} with one command.`);

  if (identity !== undefined && statSync(identity, { throwIfNoEntry: false })?.isFile() !== true)
    throw new Exit(2, `There is no file ${identity}. Give -i the path of a private key.`);

  return targets.map((target) => {
    const route = parseTarget(target);
    if (!route.ok) throw new Exit(2, `${route.error}.`);

    // Later commands run in other folders.
    return { ...route.value, identity: identity === undefined ? undefined : resolve(identity) };
  });
}

/** Its packages are signed, and a new machine may lack the certificates for HTTPS. */
const pgdgUrl = 'http://apt.postgresql.org/pub/repos/apt';

/** Returns the URL of PostgreSQL's own repository, if the operator allows it. */
export function pgdgUrlOf({ pgdg, pgdgMirror }: AddFlags): string | undefined {
  if (pgdgMirror !== undefined && !isMirror(pgdgMirror))
    throw new Exit(2, 'Invalid --pgdg-mirror. Use an http or https URL.');

  return pgdgMirror ?? (pgdg ? pgdgUrl : undefined);
}
