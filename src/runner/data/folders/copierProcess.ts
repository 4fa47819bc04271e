import { chmodSync, cpSync, existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { attempt } from '../../../base/index.ts';
import { shellWord } from '../../../hosting/index.ts';
import type { Machine, Owner } from '../../instance/machine.ts';
import type { ProcessGroup } from '../../instance/processGroup.ts';
import { errorTailBytesMax } from '../../limits.ts';
import type { StoreFolder } from '../storeFolder.ts';
import type { Status } from './copier/messages.ts';
import { sqlitePackage } from './copier/readLock.ts';

const compiled = fileURLToPath(new URL('../../../../dist/runner/data/folders/copier', import.meta.url));
const installed = new Set<string>();

export interface CopierRequest {
  readonly owner: Owner;
  readonly folder: StoreFolder;
  readonly words: readonly string[];
  /** The link to the copier of another peer. It is closed when the process ends. */
  readonly link?: Duplex;
  readonly onStatus: (status: Status) => void;
}

/** Starts the copier in the isolation of an application. Throws if that is impossible. */
export function startCopier(machine: Machine, { owner, folder, words, link, onStatus }: CopierRequest): ProcessGroup {
  const program = [process.execPath, '--no-warnings', '--max-semi-space-size=2', install(machine.provided)];
  const command = `exec ${[...program, ...words].map(shellWord).join(' ')}`;
  let rest = '';
  const request = { release: folder.base, home: folder.own, env: {}, input: link, isForData: true };

  const group = machine.start({ ...owner, command }, request, (chunk, isError) => {
    if (!isError) return new Promise((resolve) => link?.write(chunk, () => resolve()));
    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop()!.slice(-errorTailBytesMax);
    for (const line of lines) onStatus(statusIn(line));
    return undefined;
  });

  link?.once('close', () => void group.kill());
  void group.ended.then(() => link?.destroy()).then(() => group.kill());
  return group;
}

/** The application may be able to write these lines, so only the types that are expected pass. */
function statusIn(line: string): Status {
  const value: Record<string, unknown> = attempt(() => JSON.parse(line)) ?? { problem: line };
  const types: Record<keyof Status, string> = {
    version: 'number',
    bytes: 'number',
    ageMs: 'number',
    mark: 'string',
    problem: 'string',
  };
  return Object.fromEntries(
    Object.entries(types).flatMap(([name, type]) => (typeof value[name] === type ? [[name, value[name]]] : [])),
  );
}

/** Copies the program to the packages that all applications can read, and returns its path. */
function install(provided: string): string {
  const target = join(provided, '.copier');
  if (!installed.has(target)) {
    rmSync(target, { recursive: true, force: true });
    cpSync(compiled, target, { recursive: true, filter: (path) => path === compiled || path.endsWith('.js') });
    writeFileSync(join(target, 'package.json'), '{ "type": "module" }');
    if (!('sqlite' in process.versions)) installDriver(join(target, 'node_modules'));
    makeReadable(target);
    installed.add(target);
  }
  return join(target, 'main.js');
}

/** Without the optional driver, a database is copied only while it is quiet or keeps its write-ahead log. */
function installDriver(packages: string): void {
  const main = attempt(() => createRequire(import.meta.url).resolve(sqlitePackage));
  if (main === undefined) return;

  const source = join(dirname(main), '..');
  for (const part of ['package.json', 'dist', `prebuilds/${process.platform}-${process.arch}`, 'build/Release'])
    if (existsSync(join(source, part)))
      cpSync(join(source, part), join(packages, sqlitePackage, part), { recursive: true });

  const loader = dirname(createRequire(main).resolve('node-gyp-build'));
  cpSync(loader, join(packages, 'node-gyp-build'), { recursive: true });
}

function makeReadable(path: string): void {
  chmodSync(path, 0o755);
  if (statSync(path).isDirectory()) for (const name of readdirSync(path)) makeReadable(join(path, name));
}
