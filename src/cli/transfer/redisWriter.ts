import { setTimeout as pause } from 'node:timers/promises';
import {
  bytesOfRow,
  commandsOf,
  isFirst,
  isSequence,
  partsOf,
  type Row,
  repeatedStreamWrite,
} from '../../management/backup/lines/index.ts';
import type { RedisReply } from '../../redis/resp/index.ts';
import { Exit } from '../core/exit.ts';
import { batchBytesMax, batchCommandsMax, writeAgainMs, writerPatienceMs } from '../core/limits.ts';
import { RedisConnection, type Words } from './redisConnection.ts';
import { keyCountsIn } from './redisReply.ts';

/** Errors of peers that are worth a retry. */
const passing = /^(BUSY|CLUSTERDOWN|LOADING|TRYAGAIN|RESERVED|MASTERDOWN|UNKNOWN)/;

/** The reason in an error reply. The writer has retried already, so advice to do that is left out. */
function reasonIn(trouble: string): string {
  return /^(CLUSTERDOWN|UNKNOWN)/.test(trouble) ? ', because no leader answered' : `: ${trouble}`;
}

interface Batch {
  readonly commands: Words[];
  bytes: number;
  /** Number of keys whose first row is in this batch. */
  rows: number;
}

/**
 * Writes rows to the Redis addresses of peers in batches. If a peer does not answer, the batch is sent to the next one,
 * so each row is written at least once. The order of rows is not guaranteed.
 */
export class RedisWriter {
  readonly #peers: RedisConnection;
  /** By database. Lists and streams are separate, because writing their elements twice would add them twice. */
  readonly #batches = new Map<number, Readonly<Record<'plain' | 'lists', Batch>>>();
  /** The database of the batches that are being sent. */
  #database = 0;
  /** Number of keys that peers have acknowledged. */
  written = 0;
  #hasFlushed = false;
  /** Keys that had another type and were deleted. */
  readonly #replaced = new Set<string>();

  constructor(addresses: readonly string[]) {
    this.#peers = new RedisConnection(addresses);
  }

  /** Whether anything was sent: keys may have been written without an acknowledgement. */
  get hasBegun(): boolean {
    return this.#hasFlushed && this.#peers.hasConnected;
  }

  /** The keys of all databases, or of database 0 if the user may not run INFO. Call it before the first row. */
  async countKeys(): Promise<number> {
    const [size, info] = await this.#untilDone([['DBSIZE'], ['INFO', 'keyspace']], async (commands) =>
      (await this.#ask(commands)).filter((reply, i) => i === 0 || !textOf(reply).startsWith('NOPERM')),
    );
    // Only INFO counts the keys of applications.
    const all = [...keyCountsIn(info)].reduce((sum, [, keys]) => sum + keys, 0);
    return Math.max(all, size?.kind === 'integer' ? Number(size.text) : 0);
  }

  /** Adds a row to a batch. Resolves when the next row can be added. */
  async put(row: Row): Promise<void> {
    const { database = 0 } = row;
    for (const part of partsOfRow(row)) {
      if (!this.#batches.has(database)) this.#batches.set(database, { plain: emptyBatch(), lists: emptyBatch() });
      const batch = this.#batches.get(database)![needsOrder(part) ? 'lists' : 'plain'];
      batch.commands.push(...commandsOfPart(part));
      batch.bytes += bytesOfRow(part);
      batch.rows += isFirst(part) ? 1 : 0;
      if (batch.commands.length >= batchCommandsMax || batch.bytes >= batchBytesMax) await this.#send(database);
    }
  }

  /** Sends all batches. Resolves after all rows were acknowledged. */
  async flush(): Promise<void> {
    for (const database of [...this.#batches.keys()]) await this.#send(database);
  }

  async #send(database: number): Promise<void> {
    const { plain, lists } = this.#batches.get(database)!;
    this.#batches.delete(database);
    this.#database = database;
    this.#hasFlushed ||= plain.commands.length + lists.commands.length > 0;
    if (plain.commands.length > 0) await this.#untilDone(plain.commands);
    this.written += plain.rows;
    if (lists.commands.length > 0) await this.#untilDone(lists.commands, this.#askOnce);
    this.written += lists.rows;
  }

  close(): void {
    this.#peers.close();
  }

  async #untilDone(commands: readonly Words[], ask = this.#ask): Promise<readonly RedisReply[]> {
    const deadlineMs = performance.now() + writerPatienceMs;
    for (;;) {
      const replies = await ask(commands).catch((error: Error) => {
        if (error instanceof Exit) throw error;
        return error.message;
      });

      const refused = typeof replies === 'string' ? -1 : replies.findIndex(isError);
      if (typeof replies !== 'string' && refused < 0) return replies;

      const trouble = typeof replies === 'string' ? replies : textOf(replies[refused]!);
      if (typeof replies !== 'string' && trouble.startsWith('NOPERM')) this.#denied(trouble, replies);
      if (refused >= 0 && !passing.test(trouble)) {
        await this.#makeRoom(commands[refused]!, trouble);
        continue;
      }

      if (performance.now() > deadlineMs) {
        throw new Exit(
          3,
          `No peer accepted writes for ${writerPatienceMs / 1000} s${reasonIn(trouble)}. See selfman status, and start the missing peers.`,
        );
      }

      this.#peers.nextPeer();
      await pause(writeAgainMs);
    }
  }

  /** The other commands of the batch may have been executed. */
  #denied(trouble: string, replies: readonly RedisReply[]): never {
    if (this.written === 0 && replies.every(isError)) this.#hasFlushed = false;
    const reason = trouble.replace(/^NOPERM |\.$/g, '');
    throw new Exit(1, `Permission denied: ${reason}. Log in as a user with the role write and access to these keys.`);
  }

  readonly #ask = (commands: readonly Words[]) => this.#peers.ask(commands, this.#database);

  /**
   * Sends commands that must not be executed twice, in a transaction that watches their keys. A peer that hung may
   * continue with old commands after another peer has executed them. The keys have changed by then, so its transaction
   * does nothing.
   */
  readonly #askOnce = async (commands: readonly Words[]): Promise<readonly RedisReply[]> => {
    const keys = new Map(commands.map(keyOf).map((key) => [key.toString('latin1'), key]));
    const begun = await this.#ask([['WATCH', ...keys.values()], ['MULTI']]);
    const replies = begun.some(isError) ? begun : await this.#ask([...commands, ['EXEC']]);
    const error = replies.find(isError);
    if (error !== undefined) return [error];

    const executed = replies.at(-1)!;
    if (executed.kind !== 'list') throw new Error('other clients are writing the same keys');

    // A batch whose reply was lost is sent again, and then a stream has its entries already.
    return executed.items.map((reply) =>
      repeatedStreamWrite.test(textOf(reply)) ? { kind: 'integer', text: '0' } : reply,
    );
  };

  /**
   * Deletes a key of another type, as SET would. If the key is rejected a second time, the rows themselves have two
   * types for it.
   */
  async #makeRoom(command: Words, trouble: string): Promise<void> {
    const key = keyOf(command);
    const name = `${this.#database} ${key.toString('latin1')}`;
    if (!trouble.startsWith('WRONGTYPE') || this.#replaced.has(name)) {
      throw new Exit(1, `A peer rejected the key ${JSON.stringify(key.toString())}: ${trouble}.`);
    }

    this.#replaced.add(name);
    await this.#untilDone([['DEL', key]], this.#askOnce);
  }
}

/** The commands that write a row into an empty store. None is much larger than 1 MiB, unless a single value is. */
export function commandsOfRow(row: Row): readonly Words[] {
  return partsOfRow(row).flatMap(commandsOfPart);
}

function partsOfRow(row: Row): readonly Row[] {
  return 'of' in row ? partsOf(row) : [row];
}

function commandsOfPart(part: Row): readonly Words[] {
  return 'of' in part ? commandsOf(part) : [setOf(part)];
}

function keyOf(command: Words): Words[number] {
  return command[command[0] === 'XGROUP' ? 2 : 1] ?? '';
}

function emptyBatch(): Batch {
  return { commands: [], bytes: 0, rows: 0 };
}

function needsOrder(row: Row): boolean {
  return 'of' in row && isSequence(row.of);
}

function setOf({ key, value, expiresAtMs }: Row & { readonly value: Buffer }): Words {
  return ['SET', key, value, ...(expiresAtMs === undefined ? [] : ['PXAT', String(expiresAtMs)])];
}

function isError(reply: RedisReply): boolean {
  return reply.kind === 'error';
}

function textOf(reply: RedisReply): string {
  return 'text' in reply ? reply.text : '';
}
