import { chmodSync, cpSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { attempt, shellWord } from '../../../foundation/base/index.ts';
import type { Status } from '../copier/index.ts';
import type { StoreFolder } from '../data/index.ts';
import { errorTailBytesMax, type Machine, type Owner, type ProcessGroup } from '../machine/index.ts';
import { problemLengthMax } from './limits.ts';

const compiled = fileURLToPath(new URL('../../../../dist/apps/runner/copier', import.meta.url));
const installed = new Set<string>();

export interface CopierRequest {
  readonly owner: Owner;
  readonly folder: StoreFolder;
  readonly words: readonly string[];
  /** The link to the copier of another peer. It is closed when the process ends. */
  readonly link?: Duplex | undefined;
  /** A further folder that it may write. */
  readonly preserved?: string | undefined;
  readonly onStatus: (status: Status) => void;
}

/** Starts the copier in the isolation of an application. Throws if that is impossible. */
export function startCopier(
  machine: Machine,
  { owner, folder, words, link, preserved, onStatus }: CopierRequest,
): ProcessGroup {
  const program = [
    process.execPath,
    '--no-warnings',
    '--expose-gc',
    '--max-semi-space-size=2',
    join(installCopier(machine.provided), 'main.js'),
  ];
  const command = `exec ${[...program, ...words].map(shellWord).join(' ')}`;
  let rest = '';
  const kept = preserved === undefined ? undefined : { source: preserved, target: preserved };
  const request = {
    release: folder.base,
    home: folder.own,
    env: {},
    input: link,
    kept,
    isForData: true,
    ignoresModes: true,
  };

  const group = machine.start({ ...owner, command }, request, (chunk, isError) => {
    if (!isError) return link && written(link, chunk);

    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop()!.slice(-errorTailBytesMax);
    for (const line of lines) onStatus(statusIn(line));
    return undefined;
  });

  if (link?.destroyed) void group.kill();
  link?.once('close', () => void group.kill());
  void group.ended.then(() => link?.destroy()).then(() => group.kill());
  return group;
}

/** Resolves when a link has taken a chunk, or is closed. */
function written(link: Duplex, chunk: Buffer): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      link.off('close', done);
      resolve();
    };

    link.once('close', done).write(chunk, done);
  });
}

/** A copier has failed without naming a problem. */
export class SilentEndError extends Error {}

/** Runs a copier to its end, and returns its last status. Rejects with its problem. */
export async function runCopier(
  start: (onStatus: (status: Status) => void) => ProcessGroup,
  signal?: AbortSignal,
): Promise<Status> {
  signal?.throwIfAborted();

  let last: Status = {};
  const group = start((status) => {
    last = { ...last, ...status };
  });

  const kill = (): void => void group.kill();
  signal?.addEventListener('abort', kill);
  const { code, text } = await group.ended;
  await group.isGone;
  signal?.removeEventListener('abort', kill);

  if (code === 0) return last;
  throw last.problem ? new Error(last.problem) : new SilentEndError(`the copier ended with ${text}`);
}

/** The application may be able to write these lines, so only the types that are expected pass. */
function statusIn(line: string): Status {
  const value: Record<string, unknown> = attempt(() => JSON.parse(line)) ?? { problem: line };
  const types: Record<keyof Status, string> = {
    version: 'number',
    bytes: 'number',
    roundMs: 'number',
    commitsMs: 'number',
    filesMs: 'number',
    mustSuspend: 'boolean',
    isAligned: 'boolean',
    lacksRoom: 'boolean',
    mark: 'string',
    problem: 'string',
  };

  const status: Status = Object.fromEntries(
    Object.entries(types).flatMap(([name, type]) => (typeof value[name] === type ? [[name, value[name]]] : [])),
  );
  return status.problem === undefined ? status : { ...status, problem: status.problem.slice(0, problemLengthMax) };
}

/** Copies the program to the packages that all applications can read, and returns its folder. */
export function installCopier(provided: string): string {
  const target = join(provided, '.copier');
  if (!installed.has(target)) {
    rmSync(target, { recursive: true, force: true });
    cpSync(compiled, target, {
      recursive: true,
      filter: (path) => statSync(path).isDirectory() || path.endsWith('.js'),
    });
    writeFileSync(join(target, 'package.json'), '{ "type": "module" }');
    makeReadable(target);
    installed.add(target);
  }
  return target;
}

function makeReadable(path: string): void {
  chmodSync(path, 0o755);
  if (statSync(path).isDirectory()) for (const name of readdirSync(path)) makeReadable(join(path, name));
}
