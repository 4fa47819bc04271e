import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { SshRoute } from '../connection/sshForwarding.ts';
import { Exit } from '../core/exit.ts';
import { checksumsBytesMax, machinesMax, mirrorLengthMax } from './limits.ts';
import { type NodeSource, pinnedChecksums } from './nodeRelease.ts';
import { parseTarget } from './target.ts';

export interface AddFlags {
  readonly identity?: string;
  readonly nodeMirror: string;
  readonly nodeChecksums?: string;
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

export function nodeSourceOf({ nodeMirror: mirror, nodeChecksums: file }: AddFlags): NodeSource {
  if (mirror.length > mirrorLengthMax || !/^https?:\/\/\S+$/.test(mirror) || !URL.canParse(mirror))
    throw new Exit(2, `Invalid --node-mirror: ${mirror.slice(0, mirrorLengthMax)}. Use an http or https URL.`);

  if (file === undefined) return { mirror, checksums: pinnedChecksums };

  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile() || stats.size > checksumsBytesMax)
    throw new Exit(2, `Invalid --node-checksums: ${file}. Give the SHASUMS256.txt of a release of Node.`);

  return { mirror, checksums: readFileSync(file, 'utf8') };
}
