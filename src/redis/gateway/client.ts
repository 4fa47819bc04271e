import type { Bytes, Key, Random } from '../../foundation/base/index.ts';
import type { ConnectionId } from '../../foundation/world/index.ts';
import { type ChangePosition, prefixOfDatabase } from '../../store/command/index.ts';
import type { Rights } from './access/rights.ts';
import { defaultUser } from './access/userDirectory.ts';
import type { CommandEntry } from './commandEntry.ts';
import type { CommandExcerpt } from './inspection/commandExcerpt.ts';
import { transactionCommandsMax } from './limits.ts';
import type { Failure, ReadyPlan } from './plan.ts';
import type { Topic, TopicKind } from './pubsub/topics.ts';

/** The commands that a client queued between MULTI and EXEC. */
export class Transaction {
  readonly plans: ReadyPlan[] = [];
  /** The database of a queued SELECT. */
  database: number | undefined;
  /** Checks the permissions of each queued command again at EXEC. Empty in a system without users. */
  readonly checks: (() => Failure | undefined)[] = [];
  /** The sources of the queued scripts. They count towards `bytes` once. */
  readonly sources = new Set<string>();
  /** The queued commands for monitors, which see them at EXEC. */
  readonly excerpts: CommandExcerpt[] = [];
  bytes = 0;
  addsData = false;
  /** A command could not be queued, so EXEC will refuse. */
  isSpoiled = false;

  queues({ order }: CommandEntry): boolean {
    return order === 'free' || order === 'alone';
  }

  get isFull(): boolean {
    return this.plans.length >= transactionCommandsMax;
  }
}

/** The state of a key at the time of WATCH. */
interface WatchedKey {
  readonly version: number;
  /** Set if the key did not exist: the position in the change feed of its cell. Every later change comes after it. */
  readonly place: ChangePosition | undefined;
}

/** A client as commands see it: its identity and the settings of its connection. */
export class Client {
  readonly id: ConnectionId;
  /** The id that commands show. It differs from those at other peers. */
  readonly publicId: number;
  readonly remote: string;
  readonly openedMs: number;
  lastRequestMs: number;
  lastCommand = 'NULL';
  /** The user whose rights it has. */
  user = defaultUser;
  /** The key prefix of an application's store. Such a client sees no other keys. */
  space: Key = '';
  /** Set for a container, which can never leave its store. It logs in with this password, unless that is empty. */
  boundPassword: string | undefined;
  database = 0;
  /** It stands for a client while a script of that one runs. `scriptRights`: those of that client, if it has a user. */
  isScript = false;
  scriptRights: Rights | undefined;
  /** Set in a script. One over several cells runs many times, and must make the same random choices each time. */
  random: Random | undefined;
  /** The request that is being planned was postponed before. */
  hasWaited = false;
  /** When its last FCALL was first planned, by the monotonic clock. */
  callBeganMs = 0;
  /** It has authenticated as that user. */
  isLoggedIn = false;
  /** RESET logs a client out, and connection pools keep it open after that. */
  hasEverLoggedIn = false;
  passwordHash = '';
  name = '';
  libraryName = '';
  libraryVersion = '';
  protocol: 2 | 3 = 2;
  /** Maximum age in milliseconds of the data that its reads return. 0: reads return the latest data. */
  maxStalenessMs = 0;
  /** Its plain writes are answered before they are committed (eventual writes). */
  isEventual = false;
  /** Its pipelined commands may overtake those on other keys. */
  isOrderedByKey = false;
  /** Which replies are suppressed, as set with CLIENT REPLY. */
  silence: 'none' | 'next' | 'all' = 'none';
  /** The database of the last SELECT if that was refused: no command is executed until a SELECT or RESET succeeds. */
  refusedDatabase: string | undefined;
  transaction: Transaction | undefined;
  /** By key, with its prefix. */
  readonly watches = new Map<Key, WatchedKey>();
  /** WATCH commands that got no versions. EXEC refuses while there are any, because it could not check those keys. */
  blindWatches = 0;
  /** The client sent QUIT or broke the protocol. No more requests are read from it. */
  isClosing = false;
  /** Set for a subscriber inside the process, which gets messages without the protocol. */
  onMessage: ((payload: Bytes) => void) | undefined;
  #subscriptions: Record<TopicKind, Map<Key, Topic>> | undefined;

  constructor(id: ConnectionId, remote: string, nowMs: number, firstPublicId = 0) {
    this.id = id;
    this.publicId = firstPublicId + id;
    this.remote = remote;
    this.openedMs = nowMs;
    this.lastRequestMs = nowMs;
  }

  /** The database of its next command. */
  get nextDatabase(): number {
    return this.transaction?.database ?? this.database;
  }

  /** The prefix of the keys of its next command. */
  get prefix(): Key {
    return this.prefixOf(this.nextDatabase);
  }

  prefixOf(database: number): Key {
    return database === 0 ? this.space : prefixOfDatabase(database) + this.space;
  }

  /** Its topics by kind and name. Only `Subscriptions` changes them. */
  get subscriptions(): Record<TopicKind, Map<Key, Topic>> {
    this.#subscriptions ??= { channel: new Map(), pattern: new Map(), shard: new Map() };
    return this.#subscriptions;
  }

  get topics(): Topic[] {
    return Object.values(this.#subscriptions ?? {}).flatMap((topics) => [...topics.values()]);
  }

  get isSubscribed(): boolean {
    const own = this.#subscriptions;
    return own !== undefined && own.channel.size + own.pattern.size + own.shard.size > 0;
  }

  /** `space`: the key prefix, for the user of a store. */
  logIn(user: string, space: Key = ''): void {
    this.user = user;
    this.space = space;
    this.isLoggedIn = true;
    this.hasEverLoggedIn = true;
  }

  /** Whether it is bound to a store, and has not given the password yet. */
  get mustLogIn(): boolean {
    return !this.isLoggedIn && Boolean(this.boundPassword);
  }

  reset(): void {
    if (this.boundPassword === undefined) {
      this.user = defaultUser;
      this.space = '';
    }

    this.database = 0;
    this.isLoggedIn = false;
    this.name = '';
    this.protocol = 2;
    this.maxStalenessMs = 0;
    this.isEventual = false;
    this.isOrderedByKey = false;
    this.silence = 'none';
    this.refusedDatabase = undefined;
    this.transaction = undefined;
    this.unwatch();
  }

  unwatch(): void {
    this.watches.clear();
    this.blindWatches = 0;
  }

  /** How many of the next `replies` replies are sent to the client. */
  repliesToSend(replies: number): number {
    if (this.silence === 'all') return 0;
    const isWhole = this.silence === 'none';
    this.silence = 'none';
    return isWhole ? replies : replies - 1;
  }

  /** The line of this client in CLIENT LIST. */
  describe(nowMs: number, localAddress: string, waitFlags = ''): string {
    const age = Math.floor((nowMs - this.openedMs) / 1000);
    const idle = Math.floor((nowMs - this.lastRequestMs) / 1000);
    const queued = this.transaction === undefined ? -1 : this.transaction.plans.length;
    const own = `${this.isSubscribed ? 'P' : ''}${queued >= 0 ? 'x' : ''}${this.maxStalenessMs > 0 ? 'r' : ''}`;
    const flags = waitFlags + own || 'N';
    const { channel, pattern, shard } = this.subscriptions;
    return (
      `id=${this.publicId} addr=${this.remote} laddr=${localAddress} fd=-1 name=${this.name} age=${age} idle=${idle} flags=${flags} db=${this.database} sub=${channel.size} ` +
      `psub=${pattern.size} ssub=${shard.size} multi=${queued} watch=${this.watches.size} qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 omem=0 tot-mem=0 events=r redir=-1 cmd=${this.lastCommand} user=${this.user} ` +
      `resp=${this.protocol} lib-name=${this.libraryName} lib-ver=${this.libraryVersion}`
    );
  }
}
