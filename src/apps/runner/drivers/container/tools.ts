import { execFile } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { ContainerSupport } from '../../../hosting/index.ts';
import { findProgram } from '../../machine/index.ts';
import { supportMs, toolMsMax } from './limits.ts';

/** The programs that containers use, with their Debian packages. */
const packages = {
  skopeo: 'skopeo',
  umoci: 'umoci',
  buildah: 'buildah',
  runc: 'runc',
  slirp4netns: 'slirp4netns',
  bwrap: 'bubblewrap',
  ip: 'iproute2',
  unshare: 'util-linux',
  nsenter: 'util-linux',
  catatonit: 'catatonit',
  tar: 'tar',
} as const;

export type Tool = keyof typeof packages;

/** The path of a service or of `sudo` often lacks these. */
export const rootFolders = ['/usr/sbin', '/sbin'];
const architectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };

let known: { readonly support: ContainerSupport; readonly atMs: number } | undefined;

/** Throws if the program is not installed. */
export function pathOf(tool: Tool): string {
  const path = findProgram(tool, rootFolders);
  if (path === undefined) throw new Error(`${tool} is missing. Run: apt install ${packages[tool]}`);

  return path;
}

/** Returns the file of a program, and the folder that a jail must show with it. One of conda-forge has its libraries beside its folder. */
export function filesOf(tool: Tool): readonly [program: string, libraries: string] {
  const path = realpathSync(pathOf(tool));

  return [path, join(path, '../../lib')];
}

export function containerSupport(ageMsMax = supportMs): ContainerSupport {
  if (known !== undefined && performance.now() - known.atMs < ageMsMax) return known.support;

  const support = {
    isRoot: process.getuid?.() === 0,
    architecture: architectures[process.arch] ?? process.arch,
    missing: Object.entries(packages).flatMap(([tool, name]) => (findProgram(tool, rootFolders) ? [] : name)),
  };
  known = { support, atMs: performance.now() };

  return support;
}

/** Runs a short command with the rights of the peer, and returns its output. Rejects with its error output. */
export function runTool(tool: Tool, words: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(pathOf(tool), words, { timeout: toolMsMax }, (error, output, errors) =>
      error === null ? resolve(output) : reject(new Error(`${tool} has failed: ${errors.trim() || error.message}`)),
    );
    child.stdin?.on('error', () => undefined).end(input);
  });
}
