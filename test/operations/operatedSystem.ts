import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';
import type { OperationReport } from '../../src/management/httpApi/index.ts';
import { HostedApps, program } from '../fixtures/peers/hostedApps.ts';

export const patience = { timeout: 120_000, interval: 100 };

/** A command in a terminal of its own. */
export class Command {
  readonly child: ChildProcess;
  /** Resolves with the exit code. */
  readonly ended: Promise<number>;
  /** Standard output and standard error so far. */
  text = '';

  constructor(words: readonly string[], data: string, input: string) {
    this.child = spawn(process.execPath, words, { env: { ...process.env, SELFMAN_DATA: data } });
    for (const stream of [this.child.stdout!, this.child.stderr!]) stream.on('data', (chunk) => (this.text += chunk));

    this.child.stdin!.on('error', () => undefined).end(input);
    this.ended = new Promise((resolve) => this.child.on('close', (code) => resolve(code ?? -1)));
  }

  async untilPrinted(words: string): Promise<this> {
    const check = (): void => {
      if (!this.text.includes(words)) throw new Error(`"${words}" is missing in: ${this.text}`);
    };

    await vi.waitFor(check, { ...patience, interval: 20 });
    return this;
  }

  async outcome(): Promise<{ readonly code: number; readonly text: string }> {
    return { code: await this.ended, text: this.text };
  }

  /** Returns its output, or throws that. */
  async succeeded(): Promise<string> {
    if ((await this.ended) !== 0) throw new Error(this.text);

    return this.text;
  }
}

/** Three peers with a repository, whose operators overlap and interrupt their commands. */
export class OperatedSystem {
  readonly apps: HostedApps;
  readonly #program: string;
  #folders = 0;

  private constructor(apps: HostedApps, checkout: string | undefined) {
    this.apps = apps;
    this.#program = checkout === undefined ? program : join(checkout, 'dist/cli/main.js');
  }

  /** `checkout`: that of the commands, and of the peers until they restart, if it is not this one. */
  static async start(checkout?: string): Promise<OperatedSystem> {
    const system = new OperatedSystem(await HostedApps.start({}, checkout), checkout);
    const repository = join(system.apps.processes.folder, 'restic');
    const folder = system.#folderWith({ 'policy.yaml': `backup:\n  repository: ${repository}\n` });
    await system.selfman('policy', 'set', join(folder, 'policy.yaml'));

    return system;
  }

  begin(words: readonly string[], input = ''): Command {
    return new Command([this.#program, ...words], this.apps.processes.folder, input);
  }

  selfman(...words: string[]): Promise<string> {
    return this.begin(words).succeeded();
  }

  deploy(name: string, files: Readonly<Record<string, string>>, ...options: string[]): Command {
    return this.begin(['deploy', this.#folderWith(files), '--name', name, ...options]);
  }

  async operations(app: string): Promise<readonly OperationReport[]> {
    return JSON.parse(await this.selfman('operations', app, '--json'));
  }

  peer(name: string | undefined) {
    return this.apps.processes.peers.find((one) => one.name === name)!;
  }

  #folderWith(files: Readonly<Record<string, string>>): string {
    const folder = join(this.apps.processes.folder, 'projects', String(this.#folders++));
    mkdirSync(folder, { recursive: true });
    for (const [path, text] of Object.entries(files)) writeFileSync(join(folder, path), text);

    return folder;
  }
}
