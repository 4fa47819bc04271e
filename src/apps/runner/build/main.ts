/**
 * Builds the release in the working directory. The files of this folder are copied there and run with the isolation of
 * the application, so they import only each other and Node.
 */
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { npmOptions, packageManagerOf, type Tool } from './installCommands.ts';
import {
  type BuildInput,
  binFolder,
  changesFolder,
  inputFile,
  installScript,
  manifestsFolder,
  programFolder,
  removedFile,
  toolsFolder,
} from './layout.ts';
import { replaceScripts, restoreOwnScripts, suspendOwnScripts } from './ownScripts.ts';
import { type PackageChanges, PackageSnapshot } from './packageSnapshot.ts';
import { textAt } from './projectFiles.ts';
import { makeRelocatable } from './relocation.ts';

/** With `--prefix` npm would not read its global settings. */
const installTools = `(cd ${toolsFolder} && npm install --workspaces=false ${npmOptions})`;
const copyChanges = `cp -RPf ${changesFolder}/. .`;

/** Ends the build if the command fails. */
function run(command: string): void {
  const { status } = spawnSync('/bin/sh', ['-c', command], { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

function write(path: string, text: string, mode = 0o600): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}

/** The lock file of this installation gives all peers the same versions. */
function addTools(tools: readonly Tool[]): void {
  const dependencies = Object.fromEntries(tools.map(({ name, version }) => [name, version]));
  write(`${toolsFolder}/package.json`, JSON.stringify({ dependencies }));
  for (const { program, settings } of tools) {
    const start = `exec "$(dirname "$0")/../../${toolsFolder}/node_modules/.bin/${program}" "$@"`;
    write(
      `${binFolder}/${program}`,
      ['#!/bin/sh', ...settings.map((one) => `export ${one}`), start, ''].join('\n'),
      0o700,
    );
  }
  run(installTools);
}

/** Scripts that install git hooks fail outside of a repository, or change one around the folder of the peer. */
function runInRepository(command: string): void {
  spawnSync('git', ['init', '--quiet'], { stdio: 'ignore' });
  run(command);
  rmSync('.git', { recursive: true, force: true });
}

/** Saves the changes, and returns the commands that repeat them on a peer. */
function saveChanges({ written, removed }: PackageChanges): readonly string[] {
  if (written.length + removed.length === 0) return [];

  mkdirSync(changesFolder, { recursive: true });
  for (const path of written) {
    const copy = join(changesFolder, path);
    mkdirSync(dirname(copy), { recursive: true });
    if (lstatSync(path).isSymbolicLink()) symlinkSync(readlinkSync(path), copy);
    else copyFileSync(path, copy);
  }

  write(removedFile, [...written, ...removed].map((path) => `./${path}\0`).join(''));
  // Peers of version 0.3 do not run the install script.
  replaceScripts('package.json', { postinstall: copyChanges });
  return [`xargs -0 rm -rf < ${removedFile}`, copyChanges];
}

function buildPackage({ build, commands }: BuildInput): void {
  const { tools, install, runOwnScripts } = packageManagerOf('.', [build, ...commands]);
  if (tools.length > 0) addTools(tools);

  const hasOwnScripts = suspendOwnScripts();
  run(install);
  restoreOwnScripts();

  const snapshot = new PackageSnapshot();
  // The installation may have written a lock file.
  const { installOnPeer } = packageManagerOf('.', []);
  if (hasOwnScripts) runInRepository(runOwnScripts);
  if (build !== 'npm install') run(build);
  suspendOwnScripts();

  const repeatChanges = saveChanges(snapshot.changes());
  for (const folder of [...snapshot.folders, `${toolsFolder}/node_modules`])
    rmSync(folder, { recursive: true, force: true });

  const steps = [...(tools.length > 0 ? [installTools] : []), installOnPeer, ...repeatChanges];
  if (existsSync(manifestsFolder)) steps.push(`cp -Rf ${manifestsFolder}/. .`);
  write(installScript, ['set -e', ...steps, ''].join('\n'));
}

const input = JSON.parse(textAt(inputFile)) as BuildInput;
rmSync(programFolder, { recursive: true });
if (existsSync('package.json')) buildPackage(input);
else run(input.build);
makeRelocatable(process.cwd());
