import { connect, isIP, type Socket } from 'node:net';
import { unescape as decoded } from 'node:querystring';
import { connect as connectTls } from 'node:tls';
import { textOfBytes } from '../../foundation/base/index.ts';
import {
  bytesOfElements,
  bytesOfRow,
  type CollectionRow,
  commandBytesGoal,
  elementOf,
  type Row,
  storedKeyOf,
} from '../../management/backup/lines/index.ts';
import { foreignReply, type RedisReply } from '../../redis/resp/index.ts';
import {
  type BasicCollectionKind,
  bytesOfScore,
  databaseCount,
  fieldExpiryMsMax,
  prefixOfDatabase,
} from '../../store/command/index.ts';
import {
  keyBytesMax,
  longKeyBytesMax,
  streamNameBytesMax,
  validateNamed,
  valueBytesMax,
} from '../../store/state/index.ts';
import { Exit } from '../core/exit.ts';
import { aheadBytesMax, collectionsAheadMax, scanElementsMax, scanKeys } from '../core/limits.ts';
import type { Words } from './redisConnection.ts';
import { keyCountsIn } from './redisReply.ts';
import { opened } from './redisSocket.ts';
import { SharedExchange } from './sharedExchange.ts';
import { streamPages } from './streamSource.ts';

type Elements = CollectionRow['elements'];
/** A key with its expiry in milliseconds since 1970. */
type Head = Pick<Row, 'key' | 'database' | 'expiresAtMs'>;

const none = Buffer.alloc(0);
const kindOfType: Readonly<Record<string, BasicCollectionKind>> = {
  hash: 'hash',
  set: 'set',
  zset: 'sortedSet',
  list: 'list',
};
const scanOfKind = { hash: 'HSCAN', set: 'SSCAN', sortedSet: 'ZSCAN' } as const;

/** Reads all keys of a running Redis or Valkey. It changes nothing there. */
export class RedisSource {
  /** Its address without the password. */
  readonly name: string;
  readonly #socket: Socket;
  readonly #exchange: SharedExchange;
  /** Called with a sentence for each thing that does not arrive as it is. */
  readonly #onLoss: (sentence: string) => void;
  /** Redis has them from 7.4 on, Valkey from 9. */
  #hasFieldExpiries = true;
  /** The database in the address. It alone is read, and its rows belong to database 0. */
  #only: number | undefined;
  /** The number of keys in each database that is read. Undefined if the server does not tell. */
  #counts: ReadonlyMap<number, number> | undefined;
  /** The database of the rows that are being read. */
  #database = 0;

  private constructor(name: string, socket: Socket, onLoss: (sentence: string) => void) {
    this.name = name;
    this.#socket = socket;
    this.#exchange = new SharedExchange(socket);
    this.#onLoss = onLoss;
  }

  /** Connects to `redis://[user:password@]host:port[/database]`, or with TLS to `rediss://`. Valkey's schemes work too. */
  static async open(address: string, onLoss: (sentence: string) => void): Promise<RedisSource> {
    const url = URL.canParse(address) ? new URL(address) : undefined;
    const database = url?.pathname.slice(1) || url?.searchParams.get('db') || undefined;
    if (url === undefined || url.hostname === '' || !/^\d+$/.test(database ?? '0'))
      throw new Exit(
        2,
        'Invalid address. Use redis://[user:password@]host:port[/database]. In a password write # as %23, / as %2F and ? as %3F.',
      );

    const at = { host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port || 6379) };
    const name = `${url.protocol}//${url.hostname}:${at.port}`;
    // Hosted servers are found by the name in the handshake, which Node sends only on request.
    const named = { ...at, ...(isIP(at.host) === 0 && { servername: at.host }) };
    const opening = /^(rediss|valkeys):$/.test(url.protocol)
      ? opened(connectTls(named), 'secureConnect')
      : opened(connect(at), 'connect');

    const socket = await opening.catch((error: NodeJS.ErrnoException) => {
      throw new Exit(3, `Cannot connect to ${name} (${error.code ?? error.message}). Nothing was imported.`);
    });

    const source = new RedisSource(name, socket, onLoss);
    const login = loginIn(address, url);
    try {
      if (login.length > 0) await source.#ask([['AUTH', ...login]]);
      source.#only = database === undefined ? undefined : Number(database);
      if (source.#only) await source.#ask([['SELECT', String(source.#only)]]);
      await source.#survey();
      return source;
    } catch (error) {
      source.close();
      throw error;
    }
  }

  /** 0 if it is not known. */
  get expectedKeys(): number {
    return [...(this.#counts?.values() ?? [])].reduce((sum, keys) => sum + keys, 0);
  }

  /** A sentence on the databases, unless database 0 alone is read. */
  get summary(): string | undefined {
    if (this.#only)
      return `Copying database ${this.#only} into database 0. An address without a number copies all, and keeps their numbers.`;
    const counts = [...(this.#counts ?? [])];
    if (!counts.some(([database]) => database > 0)) return undefined;
    const parts = counts.map(([database, keys]) => `${keys} ${keys === 1 ? 'key' : 'keys'} of database ${database}`);
    return `Copying ${parts.join(', ')}.`;
  }

  async *rows(): AsyncGenerator<Row> {
    yield* this.#scan();
    for (let database = 1; database < databaseCount && this.#only === undefined; database++) {
      if (this.#counts?.has(database) === false) continue;

      const [reply] = await this.#send([['SELECT', String(database)]]);
      if (reply?.kind === 'error') {
        // Without INFO, an ERR shows that the server has no more databases.
        if (this.#counts !== undefined || !reply.text.startsWith('ERR'))
          this.#onLoss(`Databases from ${database} on were not copied: ${reply.text.replace(/\.$/, '')}.`);
        return;
      }

      this.#database = database;
      yield* this.#scan();
    }
  }

  async *#scan(): AsyncGenerator<Row> {
    let cursor = '0';
    do {
      const [next, keys] = pageOf((await this.#ask([['SCAN', cursor, 'COUNT', String(scanKeys)]]))[0]);
      cursor = next;
      yield* this.#rowsOfKeys(keys);
    } while (cursor !== '0');
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Finds the databases that have keys, and names those that cannot be copied. */
  async #survey(): Promise<void> {
    const [reply] = await this.#send([['INFO']]);
    const info = textOf(reply);
    const counts = [...keyCountsIn(reply)];
    const isRead = (database: number): boolean =>
      this.#only === undefined ? database < databaseCount : database === this.#only;
    if (/^# Keyspace/m.test(info)) this.#counts = new Map(counts.filter(([database]) => isRead(database)));

    for (const [database, keys] of counts)
      if (this.#only === undefined && !isRead(database))
        this.#onLoss(
          `Database ${database} has ${keys} keys, and the last database here is ${databaseCount - 1}. To copy them into database 0, import ${this.name}/${database} with --into-filled.`,
        );

    if (/^number_of_functions:[1-9]/m.test(info))
      this.#onLoss(
        'The server has functions, which are not copied. Use FUNCTION DUMP there and FUNCTION RESTORE here.',
      );

    if (/^cluster_enabled:1/m.test(info))
      this.#onLoss('The server is one node of a cluster. Import each other primary too, with --into-filled.');
  }

  async *#rowsOfKeys(keys: readonly Buffer[]): AsyncGenerator<Row> {
    const facts = await this.#ask(
      keys.flatMap((key) => [
        ['TYPE', key],
        ['PTTL', key],
      ]),
    );
    const nowMs = Date.now();
    const strings: Head[] = [];
    const collections: AsyncGenerator<Row>[] = [];
    const bytesMax = longKeyBytesMax - prefixOfDatabase(this.#database).length;

    for (const [i, key] of keys.entries()) {
      const type = textOf(facts[2 * i]);
      const leftMs = Number(textOf(facts[2 * i + 1]));
      const head = { key, database: this.#database, expiresAtMs: leftMs >= 0 ? nowMs + leftMs : undefined };
      const kind = kindOfType[type];
      if (type === 'none') continue;

      if (key.length > bytesMax) this.#lose(key, `was not copied: it is longer than ${bytesMax} bytes`);
      else if (type === 'string') strings.push(head);
      else if (type === 'stream') collections.push(this.#rowsOfStream(head));
      else if (kind !== undefined) collections.push(this.#rowsOfCollection(head, kind));
      else this.#lose(key, `was not copied: there is no type ${type} here`);
    }

    yield* oneAfterAnother(collections);
    yield* this.#rowsOfStrings(strings);
  }

  /** Asks for the lengths first, so that one exchange holds about 1 MiB. */
  async *#rowsOfStrings(heads: readonly Head[]): AsyncGenerator<Row> {
    const lengths = (await this.#ask(heads.map(({ key }) => ['STRLEN', key]))).map((reply) => Number(textOf(reply)));
    let batch: Head[] = [];
    let bytes = 0;
    for (const [i, head] of heads.entries()) {
      if (lengths[i]! > valueBytesMax)
        this.#lose(head.key, `was not copied: its value has more than ${valueBytesMax} bytes`);
      else batch.push(head);

      bytes += lengths[i]!;
      if (bytes < commandBytesGoal && i < heads.length - 1) continue;

      const values = await this.#ask(batch.map(({ key }) => ['GET', key]));
      for (const [j, value] of values.entries())
        if (value.kind === 'bulk') yield { ...batch[j]!, value: Buffer.from(value.bytes) };
      batch = [];
      bytes = 0;
    }
  }

  async *#rowsOfCollection(head: Head, of: BasicCollectionKind): AsyncGenerator<Row> {
    let at = 0;
    let tooLarge = 0;
    for await (const page of this.#pagesOf(head.key, of)) {
      const key = storedKeyOf(head);
      const elements = page.filter(
        ({ name, value }) => validateNamed(key, of, name.toString('latin1'), value.length)?.kind !== 'error',
      );
      tooLarge += page.length - elements.length;
      if (elements.length === 0) continue;

      yield { ...head, of, at, elements: of === 'hash' ? await this.#withExpiries(head.key, elements) : elements };
      at += elements.length;
    }

    if (tooLarge > 0) this.#lose(head.key, `lacks ${tooLarge} of its elements: they are too large`);
  }

  async *#rowsOfStream(head: Head): AsyncGenerator<Row> {
    let at = 0;
    let tooLarge = 0;
    for await (const page of streamPages(head.key, async (command) => (await this.#ask([command]))[0])) {
      const elements = page
        .filter(
          (item) =>
            !('group' in item) ||
            Math.max(item.group.length, 'consumer' in item ? item.consumer.length : 0) <= streamNameBytesMax,
        )
        .map(elementOf)
        .filter(({ value }) => value.length <= valueBytesMax);
      tooLarge += page.length - elements.length;
      if (elements.length > 0) yield { ...head, of: 'stream', at, elements };
      at += elements.length;
    }
    if (tooLarge > 0) this.#lose(head.key, `lacks ${tooLarge} of its elements: they are too large`);
  }

  /** Pages grow or shrink to about 1 MiB. */
  async *#pagesOf(key: Buffer, of: BasicCollectionKind): AsyncGenerator<Elements> {
    for (let cursor = '0', count = 16; ;) {
      const request =
        of === 'list'
          ? ['LRANGE', key, cursor, String(Number(cursor) + count - 1)]
          : [scanOfKind[of], key, cursor, 'COUNT', String(count)];
      const [reply] = await this.#ask([request]);
      const [next, items] = of === 'list' ? listPageOf(reply, Number(cursor), count) : pageOf(reply);
      const elements = elementsOf(of, items);
      yield elements;
      if (next === '0') return;

      const fitting = Math.floor((commandBytesGoal * elements.length) / bytesOfElements({ key: 'x', elements }));
      cursor = next;
      count = Math.max(1, Math.min(scanElementsMax, 4 * count, fitting || count));
    }
  }

  async #withExpiries(key: Buffer, elements: Elements): Promise<Elements> {
    if (!this.#hasFieldExpiries) return elements;

    const [reply] = await this.#send([
      ['HPTTL', key, 'FIELDS', String(elements.length), ...elements.map(({ name }) => name)],
    ]);
    if (reply?.kind === 'list') return elements.map((field, i) => withLifetime(field, Number(textOf(reply.items[i]))));

    const isFirst = this.#hasFieldExpiries;
    this.#hasFieldExpiries = false;
    if (isFirst && !textOf(reply).startsWith('ERR unknown command'))
      this.#onLoss(`Expiries of hash fields cannot be read, and are not copied: ${textOf(reply)}.`);
    return elements;
  }

  #lose(key: Buffer, what: string): void {
    const place = this.#database === 0 ? '' : ` of database ${this.#database}`;
    this.#onLoss(`Key ${JSON.stringify(key.toString('utf8', 0, keyBytesMax))}${place} ${what}.`);
  }

  /** Throws an `Exit` if the server refuses a command. */
  async #ask(commands: readonly Words[]): Promise<readonly RedisReply[]> {
    const replies = await this.#send(commands);
    const refused = replies.findIndex(({ kind }) => kind === 'error');
    if (refused >= 0)
      throw new Exit(
        1,
        `${this.name} refused ${commands[refused]![0]}: ${textOf(replies[refused]).replace(/\.$/, '')}.`,
      );
    return replies;
  }

  async #send(commands: readonly Words[]): Promise<readonly RedisReply[]> {
    if (commands.length === 0) return [];
    const replies = await this.#exchange.ask(commands).catch((error: Error) => {
      throw new Exit(3, `${this.name} does not answer: ${error.message}.`);
    });
    if (replies[0]?.kind === 'error' && replies[0].text.startsWith(foreignReply))
      throw new Exit(3, `${this.name} does not speak the Redis protocol. Check the port.`);
    return replies;
  }
}

/** The rows of collections in their order. Several begin together, so that small ones share their round trips. */
async function* oneAfterAnother(collections: readonly AsyncGenerator<Row>[]): AsyncGenerator<Row> {
  for (let at = 0; at < collections.length; at += collectionsAheadMax) {
    const group = collections.slice(at, at + collectionsAheadMax);
    for (const [i, rows] of (await Promise.all(group.map(firstRowsOf))).entries()) {
      yield* rows;
      yield* group[i]!;
    }
  }
}

async function firstRowsOf(collection: AsyncGenerator<Row>): Promise<Row[]> {
  const rows: Row[] = [];
  for (let bytes = 0; bytes < aheadBytesMax; bytes += bytesOfRow(rows.at(-1)!)) {
    const next = await collection.next();
    if (next.done) break;
    rows.push(next.value);
  }
  return rows;
}

/** The arguments of `AUTH`. As in redis-cli, `word@` is a password, and `word:@` a user with an empty password. */
function loginIn(address: string, { username, password }: URL): readonly string[] {
  const isUserAlone = username !== '' && /\/\/[^/:]*:@/.test(address);
  const words = isUserAlone ? [username, password] : [username, password].filter((text) => text !== '');
  // A percent sign that begins no escape is part of the password.
  return words.map((text) => decoded(text));
}

/** `leftMs` is a reply of HPTTL: -1 for a field without expiry, and -2 for one that is gone by now. */
function withLifetime(field: Elements[number], leftMs: number): Elements[number] {
  if (leftMs === -1) return field;
  return { ...field, expiresAtMs: Math.min(Date.now() + Math.max(leftMs, 0), fieldExpiryMsMax) };
}

function textOf(reply: RedisReply | undefined): string {
  if (reply?.kind === 'bulk') return textOfBytes(reply.bytes);
  return reply !== undefined && 'text' in reply ? reply.text : '';
}

function bytesIn(reply: RedisReply | undefined): Buffer[] {
  return reply?.kind === 'list'
    ? reply.items.flatMap((item) => (item.kind === 'bulk' ? [Buffer.from(item.bytes)] : []))
    : [];
}

/** The next cursor, which is 0 at the end, and the items of a step of a scan. */
function pageOf(reply: RedisReply | undefined): readonly [string, Buffer[]] {
  return reply?.kind === 'list' ? [textOf(reply.items[0]), bytesIn(reply.items[1])] : ['0', []];
}

function listPageOf(reply: RedisReply | undefined, from: number, count: number): readonly [string, Buffer[]] {
  const items = bytesIn(reply);
  return [items.length < count ? '0' : String(from + count), items];
}

function elementsOf(of: BasicCollectionKind, items: readonly Buffer[]): Elements {
  if (of === 'list') return items.map((value) => ({ name: none, value }));
  if (of === 'set') return items.map((name) => ({ name, value: none }));
  const stored = (given: Buffer): Buffer =>
    of === 'hash' ? given : Buffer.from(bytesOfScore(Number(given.toString().replace('inf', 'Infinity'))));
  return items.flatMap((name, i) => (i % 2 === 0 ? [{ name, value: stored(items[i + 1]!) }] : []));
}
