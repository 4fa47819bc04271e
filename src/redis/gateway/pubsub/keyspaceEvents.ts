import {
  bytesOfKey,
  fullRange,
  type Key,
  keyOfBytes,
  levelFor,
  type Range,
  textOfBytes,
} from '../../../foundation/base/index.ts';
import {
  type ChangePosition,
  type ChangeRow,
  type Command,
  databaseOfKey,
  prefixOfDatabase,
} from '../../../store/command/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type Reply, rangeBehind } from '../../../store/router/index.ts';
import type { Client } from '../client.ts';
import { eventBytesMax, eventRowsMax, eventSettingCheckMs, feedRetryMs, peerWaitMs } from '../limits.ts';
import { Glob } from '../protocol/glob.ts';
import type { Subscriptions } from './subscriptions.ts';
import { kindOf, nameOf, spaceOf, type Topic, topicOf } from './topics.ts';

export interface KeyspaceEventsHost {
  readonly subscriptions: Subscriptions;
  level(): number;
  after(delayMs: number, then: () => void): void;
  ask(command: Command, then: (reply: Reply) => void): void;
  askRecords(command: Command, then: (reply: Reply) => void): void;
  mayUseKey(client: Client, key: Key): boolean;
}

const classes = 'g$lshzxetd';
const channelPrefix = '__key';

/** The value of `notify-keyspace-events` as Redis shows it; undefined if it has an invalid letter. */
export function normalizedFlags(given: string): string | undefined {
  if (!/^[Ag$lshzxetdKEmn]*$/.test(given)) return undefined;
  const among = (letters: string): string => [...letters].filter((one) => given.includes(one)).join('');
  const isAll = given.includes('A') || among(classes) === classes;
  return (isAll ? 'A' : among(classes)) + among('nKEm');
}

/**
 * Keyspace notifications. While a client of this peer subscribes to some, the peer follows the change feeds of all
 * cells, and delivers their events to its own subscribers (PUB-5).
 */
export class KeyspaceEvents {
  /** The setting of the system, as last heard. */
  flags = '';
  readonly #host: KeyspaceEventsHost;
  /** The topics that may receive notifications. */
  readonly #topics = new Set<Topic>();
  /** The key prefixes of the stores among their subscribers. */
  #spaces: readonly Key[] = [];
  /** Identifies the running feeds. Those of an earlier one end with their next answer. */
  #feeds: { unpositioned: number } | undefined;
  #isSettingKnown = false;
  #isChecking = false;
  #waiters: (() => void)[] = [];

  constructor(host: KeyspaceEventsHost) {
    this.#host = host;
  }

  /** A topic got its first subscriber, or lost its last one. */
  onChange(topic: Topic): void {
    if (!mayReceive(topic)) return;
    if (this.#host.subscriptions.topics.has(topic)) this.#topics.add(topic);
    else this.#topics.delete(topic);
    this.#spaces = [...new Set([...this.#topics].map(spaceOf))];
    this.#check();
    this.#update();
  }

  onSetting(flags: string): void {
    this.flags = flags;
    this.#isSettingKnown = true;
    this.#update();
  }

  /** Calls `done` when every later write will be reported, or when the wait for that has ended. */
  whenFollowing(done: () => void): void {
    if (this.#isReady) return done();
    if (this.#waiters.push(done) === 1) this.#host.after(peerWaitMs, () => this.#release());
  }

  /** Reads the setting from the system's records. `done` is called on failure too. */
  refresh(done: () => void): void {
    const end = (flags: string): void => {
      this.onSetting(flags);
      done();
    };
    if (this.#host.level() < levelFor.scripts) return end('');
    this.#host.askRecords({ kind: 'get', key: systemRecords.keyspaceEvents.key }, (reply) => {
      if (reply.kind !== 'done') return done();
      end(reply.answer.kind === 'value' ? textOfBytes(reply.answer.value) : '');
    });
  }

  /** A peer may have missed the announcement of a change. */
  #check(): void {
    if (this.#isChecking) return;
    if (this.#topics.size === 0) {
      this.#isSettingKnown = false;
      return;
    }
    this.#isChecking = true;
    this.refresh(() =>
      this.#host.after(eventSettingCheckMs, () => {
        this.#isChecking = false;
        this.#check();
      }),
    );
  }

  get #isReady(): boolean {
    return this.#topics.size === 0 || (this.#isSettingKnown && (this.#feeds?.unpositioned ?? 0) === 0);
  }

  #update(): void {
    if (this.#topics.size === 0 || !/[KE]/.test(this.flags)) this.#feeds = undefined;
    else if (this.#feeds === undefined) {
      this.#feeds = { unpositioned: 1 };
      this.#follow(this.#feeds, fullRange, undefined);
    }
    if (this.#isReady) this.#release();
  }

  #release(): void {
    for (const done of this.#waiters.splice(0)) done();
  }

  #follow(feeds: { unpositioned: number }, range: Range, since: ChangePosition | undefined): void {
    if (feeds !== this.#feeds) return;
    const limits = { rowsMax: eventRowsMax, bytesMax: eventBytesMax, waits: true, locks: false };
    this.#host.ask({ kind: 'events', from: range.from, to: range.to, since, ...limits }, (reply) => {
      if (feeds !== this.#feeds) return;
      if (reply.kind !== 'done' || reply.answer.kind !== 'changes')
        return this.#host.after(feedRetryMs, () => this.#follow(feeds, range, since));

      const { from, to, changes, next } = reply.answer;
      for (const change of changes) this.#deliver(change);

      // The cell may hold only the first part of the range.
      const rest = rangeBehind(range, to);
      if (rest !== undefined) this.#follow(feeds, rest, since);
      else if (since === undefined) feeds.unpositioned--;
      this.#follow(feeds, { from, to }, next);
      if (this.#isReady) this.#release();
    });
  }

  #deliver({ key: stored, value }: ChangeRow): void {
    const database = databaseOfKey(stored);
    const key = stored.slice(prefixOfDatabase(database).length);
    for (const cause of value === undefined ? [] : keyOfBytes(value).split(' ')) {
      const isWanted = this.flags.includes(cause[0]!) || (cause[0] !== 'n' && this.flags.includes('A'));
      if (cause === '' || !isWanted) continue;
      for (const space of this.#spaces)
        if (key.startsWith(space)) this.#notify(space, database, key.slice(space.length), cause.slice(1));
    }
  }

  #notify(space: Key, database: number, key: Key, event: string): void {
    const send = (channel: string, payload: string): void =>
      void this.#host.subscriptions.deliver(topicOf('channel', space, channel), bytesOfKey(payload), (client) =>
        this.#host.mayUseKey(client, key),
      );
    if (this.flags.includes('K')) send(`__keyspace@${database}__:${key}`, event);
    if (this.flags.includes('E')) send(`__keyevent@${database}__:${event}`, key);
  }
}

function mayReceive(topic: Topic): boolean {
  const name = nameOf(topic);
  if (kindOf(topic) !== 'pattern') return kindOf(topic) === 'channel' && name.startsWith(channelPrefix);
  const { prefix } = new Glob(name);
  return prefix.startsWith(channelPrefix) || channelPrefix.startsWith(prefix);
}
