import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Database, DatabaseOrder, DatabaseState } from '../../../hosting/index.ts';
import { StoreFolder } from '../../data/index.ts';
import { moveRetryMs, unloggedDialsMax, unloggedSyncMsMax } from '../limits.ts';
import { openHome } from '../openHome.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import { accepted, type Offer, TransferLink } from './transferLink.ts';
import {
  bytesOf,
  type DataDirectory,
  hasTablespaces,
  type RelationFile,
  runScript,
  unloggedFilesIn,
} from './unloggedFiles.ts';

/** PG-23: sends the unlogged tables of a primary that has shut down for a move. It keeps them if that fails. */
export class UnloggedSender {
  readonly #parts: DatabaseParts;
  #sending: AbortController | undefined;
  #failure: { readonly problem: string; readonly term: number; readonly atMs: number } | undefined;

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
  }

  stateIn(term: number): Pick<DatabaseState, 'isSending' | 'moveProblem'> {
    if (this.#sending !== undefined) return { isSending: true };

    const failure = this.#failure;
    const isRecent = failure?.term === term && performance.now() - failure.atMs < moveRetryMs;
    return isRecent ? { moveProblem: failure.problem } : {};
  }

  follow({ isMoving }: Database): void {
    if (!isMoving) this.#sending?.abort();
  }

  /** Resolves when the named standby has them, or the state has the reason why not. */
  async send(order: DatabaseOrder, cancelled: AbortSignal): Promise<void> {
    const { name, term } = order.record;
    const { context } = this.#parts;
    this.#sending = new AbortController();
    this.#failure = undefined;

    const signal = AbortSignal.any([cancelled, this.#sending.signal]);
    try {
      await this.#sendFiles(order, signal);
    } catch (error) {
      const problem = (error as Error).message;
      if (!signal.aborted) this.#failure = { problem, term, atMs: performance.now() };

      context.log(name, Buffer.from(`The unlogged tables were not copied: ${problem}\n`));
    } finally {
      this.#sending = undefined;
    }
  }

  async #sendFiles(order: DatabaseOrder, signal: AbortSignal): Promise<void> {
    const { lineage, sync } = order.record;
    const { stores } = this.#parts.context;
    const path = join(new StoreFolder(stores, order.record).own, lineage);
    const files = unloggedFilesIn(path);
    if (files.length === 0) return;

    const directory = { home: await openHome(this.#parts, order, signal), lineage };
    const checkpoint = await shutdownOf(directory, signal);
    if (checkpoint === undefined) return directory.home.log('The unlogged tables are lost, as after any crash.\n');

    // A table would keep its rows, and its index in another tablespace would be empty.
    if (hasTablespaces(path)) throw new Error('it has a tablespace');

    const link = await this.#dial(order.record, signal);
    directory.home.log(`Copying ${files.length} files of unlogged tables to ${sync}.\n`);
    await transfer(link, directory, files, checkpoint).finally(() => link.close());
  }

  /** The standby may not have read of the move yet. */
  async #dial({ id, term, sync }: Database, signal: AbortSignal): Promise<TransferLink> {
    for (let attempts = 0; attempts < unloggedDialsMax; attempts++) {
      const opened = await this.#parts.context.links.dial(sync, { purpose: 'unlogged', id, term });
      if (opened !== undefined) return new TransferLink(opened, signal);

      signal.throwIfAborted();
    }

    throw new Error(`${sync} does not take them`);
  }
}

/** Returns the position of a clean shutdown of a primary. After any other end, PostgreSQL empties these tables. */
async function shutdownOf(directory: DataDirectory, signal: AbortSignal): Promise<string | undefined> {
  const { home, lineage } = directory;
  const output = new PassThrough();
  const printed = text(output);

  const path = home.pathOf(lineage);
  await home.run(['pg_controldata', home.shownPathOf(path)], { directory: path, output, env: { LC_ALL: 'C' } }, signal);
  output.end();

  const control = await printed;
  const isClean = /^Database cluster state: +shut down$/m.test(control);
  return isClean ? /^Latest checkpoint location: +(\S+)$/m.exec(control)?.[1] : undefined;
}

async function transfer(
  link: TransferLink,
  directory: DataDirectory,
  files: readonly RelationFile[],
  checkpoint: string,
): Promise<void> {
  const offer: Offer = { checkpoint, fileCount: files.length, bytes: bytesOf(files) };
  link.sendLine(JSON.stringify(offer));
  await untilAccepted(link);

  const input = Readable.from(files.map(({ path }) => `${path}\n`));
  await link.sendBytes((output) => runScript(directory, 'tar -cf - -T -', { input, output }, link.signal));

  link.allow(unloggedSyncMsMax);
  await untilAccepted(link);
}

async function untilAccepted(link: TransferLink): Promise<void> {
  const reply = await link.readLine();

  if (reply !== accepted) throw new Error(reply);
}
