import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { runningPeer } from '../../../management/httpApi/client/index.ts';
import type { UpgradeReport } from '../../../management/httpApi/index.ts';
import { type ProgramFolder, packageArchive } from '../../folder/index.ts';
import { hashOf, type install } from '../../installer/index.ts';
import { busyPollMs, downloadMsMax, downloadRetryMsMax } from './limits.ts';
import type { SystemAccess } from './systemObserver.ts';

export type Packed = Uint8Array<ArrayBuffer>;
export type Installer = typeof install;

/** The packages of upgrades on this peer. It gets a missing one from any other peer. */
export class PackageStore {
  readonly #peer: SystemAccess;
  readonly #folder: ProgramFolder;
  readonly #install: Installer;
  /** From an operator, until it is installed. */
  #upload: { readonly hash: string; readonly packed: Packed } | undefined;

  constructor(peer: SystemAccess, folder: ProgramFolder, installer: Installer) {
    this.#install = installer;
    this.#peer = peer;
    this.#folder = folder;
  }

  add(hash: string, packed: Packed): void {
    this.#upload = { hash, packed };
  }

  async read(hash: string): Promise<Packed | undefined> {
    if (this.#upload?.hash === hash) return this.#upload.packed;

    const file = this.#folder.pathOf(hash, packageArchive);
    return /^[0-9a-f]{64}$/.test(hash) && existsSync(file) ? new Uint8Array(await readFile(file)) : undefined;
  }

  /** Installs the package of an upgrade beside the `running` one, and removes all others. Rejects if the disk fails. */
  async install(
    upgrade: UpgradeReport,
    running: string | undefined,
    signal: AbortSignal,
  ): Promise<Result<unknown, string>> {
    const { hash, mayFetch } = upgrade;

    try {
      if (hash === running) return success(undefined);

      const packed = await this.#obtain(upgrade, signal);
      if (packed === undefined) return failure('no peer has sent a package with the right hash');

      this.#folder.create();
      await this.#folder.keepOnly(running);
      return await this.#install(packed, this.#folder.pathOf(hash), { mayFetch, signal });
    } finally {
      // After a cancellation the upload may already belong to the next upgrade.
      if (!signal.aborted) this.#upload = undefined;
    }
  }

  async #obtain({ hash, peers }: UpgradeReport, signal: AbortSignal): Promise<Packed | undefined> {
    const endMs = performance.now() + downloadRetryMsMax;

    while (performance.now() < endMs && !signal.aborted) {
      for (const { name } of peers) {
        // The next peer may be reachable.
        const packed = await this.#download(name, hash, signal).catch(() => undefined);
        if (packed !== undefined && (await hashOf(packed)) === hash) return packed;
      }

      await pause(busyPollMs);
    }

    return undefined;
  }

  async #download(name: string, hash: string, cancelled: AbortSignal): Promise<Packed | undefined> {
    const status = await this.#peer.status.get();
    if (name === status.self.name) return this.read(hash);

    const source = runningPeer(status, name);
    if (source === undefined) return undefined;

    // Node may collect an `AbortSignal.timeout` that only `AbortSignal.any` refers to.
    const deadline = new AbortController();
    const timeout = setTimeout(() => deadline.abort(), downloadMsMax);

    try {
      const signal = AbortSignal.any([cancelled, deadline.signal]);
      const response = await this.#peer.fetch(source, `/upgrade/${hash}`, { signal });
      const body = new Uint8Array(await response.arrayBuffer());
      return response.ok ? body : undefined;
    } finally {
      clearTimeout(timeout);
    }
  }
}
