import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { attempt, levelFor, shellWord } from '../../foundation/base/index.ts';
import { appNamed } from '../apps/apps.ts';
import { parseServiceName } from '../apps/serviceName.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { checkLevel } from '../connection/levelCheck.ts';
import { runRemotely } from '../connection/remoteCommand.ts';
import { Exit } from '../core/exit.ts';
import { hasOnlyTextAcls } from './archivedAcls.ts';
import { attributeOptions, followAttributes, warnOfOlderPeers } from './fileAttributes.ts';
import { writeNewDirectory } from './newDirectory.ts';

/** The runner gives these variables to a command that has a kept folder. */
const remoteProgram = `exec "\${SELFMAN_NODE:?this needs version 0.5.0 on all peers}" "$SELFMAN_FILES"`;

/** Copies a file or the content of a subfolder out of a kept folder, into a new directory. */
export async function getFiles(name: string, directory: string, path: string, flags: PeerFlags): Promise<void> {
  const folder = parseServiceName(name);
  const command = `${remoteProgram} get ${shellWord(checkedPath(path))}`;

  await writeNewDirectory(directory, async (scratch) => {
    await warnOfOlderPeers(flags);
    const files = join(scratch, 'files');
    mkdirSync(files);

    const archive = new PassThrough();
    const restoreAttributes = await followAttributes(archive);
    const { tar, problem } = startTar(['-xzpof', '-', '-C', files]);
    archive.pipe(tar.stdin);

    try {
      await runRemotely({ ...folder, command, isForFiles: true, input: Readable.from([]), output: archive }, flags);
    } finally {
      archive.end();
      await problem;
    }

    if ((await problem) !== undefined) throw new Error(await problem);
    await restoreAttributes(files);
  });

  console.log(`${directory} has the files.`);
}

/** Copies a file or the content of a directory into a subfolder of a kept folder. `-`: an archive, with its owners. */
export async function putFiles(name: string, source: string, path: string, flags: PeerFlags): Promise<void> {
  const folder = parseServiceName(name);
  const into = checkedPath(path);
  if (source === '-') return putArchive(name, into, flags);

  const stats = attempt(() => statSync(source));
  if (!stats?.isFile() && !stats?.isDirectory()) throw new Exit(2, `${source} is no file and no directory.`);

  const command = await putCommand(folder.app, into, flags);
  const members = stats.isDirectory() ? ['-C', source, '.'] : ['-h', '-C', dirname(source), ...withLogs(source)];
  const { tar, problem } = startTar([...attributeOptions(), '-cf', '-', ...members]);

  // If tar cannot read a file, the archive gets no checksum, and the peer refuses it.
  const gzip = tar.stdout.pipe(createGzip({ level: 1 }), { end: false });
  const input = gzip.pipe(new PassThrough());
  void problem.then((text) => {
    if (text === undefined) return gzip.end();

    if (!tar.killed) console.error(`Nothing is copied: ${text}.`);
    gzip.unpipe(input);
    return input.end();
  });

  await runRemotely({ ...folder, command, isForFiles: true, input, output: process.stdout }, flags).finally(() =>
    tar.kill(),
  );
  console.log(`${name} has the files.`);
}

async function putArchive(name: string, into: string, flags: PeerFlags): Promise<void> {
  const folder = parseServiceName(name);
  if (process.stdin.isTTY) throw new Exit(2, 'Give the archive on standard input, as from tar -czf.');
  await checkLevel('an archive', levelFor.archivedOwners, 'the current version', flags, 'copied');

  const command = `${await putCommand(folder.app, into, flags)} owners`;
  const input = process.stdin.pipe(new PassThrough());
  const losesAcls = hasOnlyTextAcls(process.stdin);

  await runRemotely({ ...folder, command, isForFiles: true, input, output: process.stdout }, flags).catch((error) => {
    process.stdin.destroy();
    throw error;
  });

  if (await losesAcls)
    console.error('Warning: the ACLs of this archive are not copied. Pack it with GNU tar --xattrs.');
  console.log(`${name} has the files.`);
}

async function putCommand(app: string, into: string, flags: PeerFlags): Promise<string> {
  const { isStopped, instances } = await appNamed(app, flags);
  await warnOfOlderPeers(flags);

  return `${remoteProgram} put ${shellWord(into)} ${isStopped && instances.length === 0 ? 'stopped' : 'running'}`;
}

/** Returns the members of an archive for one file. An SQLite database is incomplete without its log or journal. */
function withLogs(path: string): readonly string[] {
  return [path, `${path}-wal`, `${path}-journal`].filter((one) => existsSync(one)).map((one) => `./${basename(one)}`);
}

function checkedPath(path: string): string {
  const normal = posix.join(path, '.');
  if (posix.isAbsolute(normal) || normal.split('/').includes('..'))
    throw new Exit(2, `Invalid path: ${path}. Name one within the kept folder, such as uploads.`);

  return normal;
}

/** `problem` resolves at its end, with undefined after a success. */
function startTar(words: readonly string[]) {
  const tar = spawn('tar', words);
  let firstError: string | undefined;
  tar.stdin.on('error', () => undefined);
  tar.stderr.on('data', (chunk) => {
    firstError ??= String(chunk).trim();
  });

  // It succeeds although it cannot read an attribute.
  tar.once('close', (code) => {
    if (code === 0 && firstError !== undefined) console.error(`Warning: ${firstError}`);
  });

  const problem = once(tar, 'close').then(
    ([code]) => (code === 0 ? undefined : (firstError ?? 'tar was killed')),
    ({ message }: Error) => `tar does not start on this machine (${message})`,
  );

  return { tar, problem };
}
