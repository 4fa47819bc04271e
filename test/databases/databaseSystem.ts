import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { vi } from 'vitest';
import { DataSystem, databaseApp, query } from '../../bench/hosting/data/dataSystem.mjs';

export const patience = { timeout: 110_000, interval: 250 };

/** A system with the application `shop` and its database. */
export class DatabaseSystem extends DataSystem {
  #url: { readonly pid: number; readonly text: string } | undefined;

  async open(peers: number, files: Record<string, string> = databaseApp): Promise<void> {
    await this.start(peers);
    await this.deployFiles(files);
  }

  /** Returns the first value of the last statement. */
  async sql(text: string): Promise<string> {
    const [peer] = this.running;
    if (this.#url?.pid !== peer.process.pid) this.#url = { pid: peer.process.pid, text: await this.urlAt(peer) };

    const [row = {}] = await query(this.#url!.text, text);
    return String(Object.values(row)[0]);
  }

  async setBackup(settings: object): Promise<void> {
    const policy = join(this.folder, 'policy.yaml');
    writeFileSync(policy, JSON.stringify({ backup: settings }));
    await this.selfman(['policy', 'set', policy]);
  }

  restore(...words: string[]): Promise<string> {
    return this.selfman(['restore', '--database', 'shop.db', ...words]);
  }

  /** Returns the paths of the data directories on a peer, also of replaced ones. */
  directoriesOn({ data }: { readonly data: string }): string[] {
    return pathsIn(join(data, 'stores'), /^shop\.db\./).flatMap((copy) => pathsIn(join(copy, 'own'), /^[0-9a-f]{12}/));
  }
}

/** Returns a time between the commits before and after the call. */
export async function moment(): Promise<string> {
  await pause(5);
  const at = new Date().toISOString();
  await pause(5);
  return at;
}

export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-databases-'));
  chmodSync(folder, 0o755);
  return folder;
}

export function pathsIn(folder: string, pattern = /./): string[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => pattern.test(name)).map((name) => join(folder, name));
}

export function bytesIn(folder: string): number {
  return Number.parseInt(execFileSync('du', ['-sb', folder], { encoding: 'utf8' }), 10);
}

/** Waits for a chain in a backup folder, other than the known ones, whose base backup has passed its test restore. */
export function verifiedChain(folder: string, known: readonly string[] = []): Promise<string> {
  const isVerified = (chain: string) => pathsIn(chain, /^base-/).some((base) => existsSync(join(base, 'verified')));
  const find = () => pathsIn(join(folder, 'shop.db'), /\d$/).find((one) => !known.includes(one) && isVerified(one));

  return vi.waitUntil(find, patience);
}

export async function untilMarked(chain: string, at: string): Promise<void> {
  await vi.waitUntil(() => readFileSync(join(chain, 'mark'), 'utf8') > at, patience);
}

export const damages = ['removed', 'truncated', 'altered'] as const;

/** Damages a file in the middle of its content, without the zeros at its end. Returns the function that repairs it. */
export function damage(path: string, how: (typeof damages)[number]): () => void {
  const bytes = readFileSync(path);
  const middle = bytes.findLastIndex((byte) => byte !== 0) >> 1;

  const altered = Buffer.from(bytes);
  altered[middle]! ^= 1;

  if (how === 'removed') rmSync(path);
  else if (how === 'truncated') truncateSync(path, middle);
  else writeFileSync(path, altered);

  return () => writeFileSync(path, bytes);
}

/** Returns the statement that adds rows of about 500 random bytes to the table `orders`. */
export function addOrders(from: number, to: number): string {
  return `create table if not exists orders (n int primary key, note text);
    insert into orders select n, (select string_agg(md5(random()::text || n || i), '') from generate_series(1, 16) i)
    from generate_series(${from}, ${to}) n`;
}

export const countOrders = 'select count(*) from orders';
