import { existsSync, readFileSync, rmSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { syncPathSync } from '../../foundation/disk/index.ts';
import { makePassableFolder, writePrivateFile } from '../../foundation/security/index.ts';

/** The package that a peer starts instead of the global installation. */
export interface CommittedProgram {
  readonly hash: string;
  readonly version: string;
  /** The version of the global installation at that time. */
  readonly globalVersion: string;
}

/** The part of a peer in an upgrade whose end it has not seen. */
export interface Trial {
  readonly upgradeId: string;
  /** Missing for the global installation. */
  readonly previous?: CommittedProgram | undefined;
  /** The ids of the problems that the old version had too. */
  readonly knownProblems: readonly string[];
}

/** Paths inside an installed package. */
export const packageEntry = 'bin/selfman.js';
export const packageArchive = 'package.tgz';

const committedName = 'committed.json';
const trialName = 'trial.json';

/**
 * The versions that upgrades have installed in a data folder, each under the hash of its package. Only the running peer
 * writes here. Other versions read these files, so fields can only be added.
 */
export class ProgramFolder {
  readonly path: string;

  constructor(data: string) {
    this.path = resolve(data, 'program');
  }

  /** Undefined: the peer runs the global installation. */
  get committed(): CommittedProgram | undefined {
    return this.#read(committedName);
  }

  get trial(): Trial | undefined {
    return this.#read(trialName);
  }

  get hasCommitted(): boolean {
    return existsSync(join(this.path, committedName));
  }

  get hasTrial(): boolean {
    return existsSync(join(this.path, trialName));
  }

  pathOf(hash: string, file = '.'): string {
    return join(this.path, hash, file);
  }

  create(): void {
    // Some processes of a peer load their code as other users.
    makePassableFolder(this.path);
    syncPathSync(join(this.path, '..'));
  }

  commit(program: CommittedProgram | undefined): void {
    this.#write(committedName, program);
  }

  setTrial(trial: Trial | undefined): void {
    this.#write(trialName, trial);
  }

  /** Removes all other versions, and the remains of interrupted installations. */
  async keepOnly(...hashes: readonly (string | undefined)[]): Promise<void> {
    for (const name of await readdir(this.path))
      if (![...hashes, committedName, trialName].includes(name))
        await rm(join(this.path, name), { recursive: true, force: true, maxRetries: 3 });
  }

  #read<T>(name: string): T | undefined {
    const file = join(this.path, name);
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  }

  /** Replaces or removes a file, atomically and durably. An unchanged one needs no free space. */
  #write(name: string, value: object | undefined): void {
    if (JSON.stringify(value) === JSON.stringify(this.#read(name))) return;

    const file = join(this.path, name);
    if (value !== undefined) return writePrivateFile(file, `${JSON.stringify(value, undefined, 2)}\n`);

    rmSync(file);
    syncPathSync(this.path);
  }
}
