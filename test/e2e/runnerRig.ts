import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { vi } from 'vitest';
import type { Assignment, InstanceReport, Isolation } from '../../src/apps/hosting/index.ts';
import { appIn } from '../../src/cli/project/appFolder.ts';
import { packed } from '../../src/cli/project/packedFiles.ts';
import { SecretSeal } from '../../src/peer/process/core/secretSeal.ts';
import { buildRelease } from '../../src/peer/process/hosting/releaseBuild.ts';
import type * as Built from '../../src/peer/process/runtime/hostRunner.ts';
import { ReleaseArchives } from '../../src/peer/process/runtime/releaseArchives.ts';
import type { Client } from '../../src/peer/process/runtime/runnerProcess.ts';

/** It starts a program of the built package. */
const { HostRunner } = (await import(
  join(import.meta.dirname, '../../dist/peer/process/runtime/hostRunner.js')
)) as typeof Built;

export type Files = Readonly<Record<string, string | Uint8Array>>;

/** The runner of a peer with one isolation, without the store. It needs root. */
export class RunnerRig {
  readonly data = mkdtempSync(join(tmpdir(), 'selfman-rig-'));
  readonly runner: Built.HostRunner;
  readonly #scratch = mkdtempSync(join(tmpdir(), 'selfman-project-'));
  readonly #isolation: Isolation;

  constructor(isolation: Isolation) {
    this.#isolation = isolation;
    chmodSync(this.data, 0o711);
    const settings = { folder: join(this.data, 'apps'), ingress: [], relayHost: '127.0.0.1', keys: '' };
    this.runner = new HostRunner({ settings, seal: new SecretSeal(undefined), storeUrl: () => '' });
    const path = process.env['PATH']!;
    if (isolation === 'user') process.env['PATH'] = `${this.write({ bwrap: '#!/bin/sh\nexit 1' })}:${path}`;
    this.follow();
    process.env['PATH'] = path;
  }

  async stop(): Promise<void> {
    this.follow();
    await vi.waitUntil(() => this.runner.report.instances.length === 0, { timeout: 30_000 });
    this.runner.stop();
    this.remove();
  }

  remove(): void {
    for (const folder of [this.data, this.#scratch]) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Returns a new folder with these files, all executable. */
  write(files: Files): string {
    const folder = mkdtempSync(join(this.#scratch, 'app-'));
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content, { mode: 0o755 });
    }
    return folder;
  }

  /** Packs a folder as `deploy` does, and builds it if it needs that. Returns the hash of the release. */
  async release(folder: string): Promise<string> {
    const { file, files } = appIn(folder, 'shop');
    const build = { app: 'shop', plan: file, build: file.build, packed: await packed(folder, files) };
    const { client, output } = listener();
    const built =
      file.build === ''
        ? build.packed
        : await buildRelease(this.runner, join(this.data, 'apps'), build, client).catch((error) => {
            throw new Error(`${error.message}\n${output()}`);
          });
    const hash = createHash('sha256').update(built).digest('hex');
    await new ReleaseArchives(join(this.data, 'apps/releases')).keep(hash, built);
    return hash;
  }

  /** Returns an instance that takes no requests. */
  instance(files: string, command: string, more: Partial<Assignment> = {}): Assignment {
    return {
      app: 'shop',
      id: 'work.1',
      service: 'work',
      release: 1,
      files,
      kind: 'program',
      command,
      isOnce: false,
      folder: '',
      fallback: '',
      path: '',
      check: '',
      environment: {},
      secrets: {},
      uses: [],
      memoryBytes: 2 ** 29,
      stopMs: 20_000,
      isolation: this.#isolation === 'none' ? 'none' : 'any',
      ...more,
    };
  }

  follow(...assignments: readonly Assignment[]): void {
    this.runner.follow({ assignments, routes: [] });
  }

  /** Runs a command in a release, and returns its output. */
  async run(files: string, command: string, more: Partial<Assignment> = {}): Promise<string> {
    const { client, output } = listener();
    await this.runner.run(this.instance(files, command, { kind: 'run', id: `run-${Math.random()}`, ...more }), client);
    return output();
  }

  /** Returns a log without the times of its lines. */
  log(id = 'work.1'): string {
    return String(this.runner.logs.read('shop', id) ?? '').replaceAll(/^\S+Z /gm, '');
  }

  reportOf(id: string): InstanceReport | undefined {
    return this.runner.report.instances.find((one) => one.id === id);
  }
}

function listener(): { readonly client: Client; output(): string } {
  let output = '';
  const print: Client['print'] = async ({ bytes }) => void (output += Buffer.from(bytes, 'base64'));
  return { client: { print, left: new AbortController().signal }, output: () => output };
}
