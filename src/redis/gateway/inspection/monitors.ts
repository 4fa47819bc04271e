import { type Bytes, bytesOfText, type Key, levelFor } from '../../../foundation/base/index.ts';
import type { Address, Clock } from '../../../foundation/world/index.ts';
import type { UserDirectory } from '../access/userDirectory.ts';
import type { Client } from '../client.ts';
import { monitorLeaseMs, monitorRenewMs } from '../limits.ts';
import type { Broker } from '../pubsub/broker.ts';
import type { MonitorLine } from '../pubsub/messages.ts';
import { type CommandExcerpt, maySee } from './commandExcerpt.ts';
import { MonitorFeed } from './monitorFeed.ts';

interface MonitorsHost {
  readonly clock: Clock;
  readonly broker: Broker;
  readonly users: UserDirectory | undefined;
  level(): number;
  after(delayMs: number, then: () => void): void;
  readonly atTurnEnd: (run: () => void) => void;
  push(client: Client, bytes: Bytes): void;
  /** The user of a client, and its rules, may change after MONITOR. */
  mayMonitor(client: Client): boolean;
}

const escapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\x07': '\\a',
  '\b': '\\b',
};

/** The clients of this peer that have sent MONITOR, and the other peers that have some. */
export class Monitors {
  readonly #host: MonitorsHost;
  readonly #clients = new Set<Client>();
  readonly #feeds = new Map<Address, MonitorFeed>();
  #isRenewing = false;

  constructor(host: MonitorsHost) {
    this.#host = host;
  }

  /** Whether any peer has a monitor. */
  get isActive(): boolean {
    return this.#clients.size + this.#feeds.size > 0;
  }

  /** `done` is called when the other peers send their commands. */
  add(client: Client, done: () => void): void {
    this.#clients.add(client);
    this.#askPeers(done);
    if (!this.#isRenewing) this.#renewLater();
  }

  has(client: Client): boolean {
    return this.#clients.has(client);
  }

  remove(client: Client): void {
    this.#clients.delete(client);
  }

  addPeer(address: Address): void {
    const { atTurnEnd, broker, clock } = this.#host;
    const feed =
      this.#feeds.get(address) ??
      new MonitorFeed({ atTurnEnd, send: (news, done) => broker.tell(address, news, done) });
    feed.askedMs = clock.monotonicMs();
    this.#feeds.set(address, feed);
  }

  /** `source`: the address of the client, or `lua`. */
  show({ origin, database, words }: CommandExcerpt, source: string): void {
    const line = { origin, text: this.#textOf(database, source, words) };
    this.deliver([line], 0);

    const nowMs = this.#host.clock.monotonicMs();
    for (const [address, feed] of this.#feeds) {
      if (nowMs - feed.askedMs > monitorLeaseMs) this.#feeds.delete(address);
      else feed.add(line);
    }
  }

  /** Sends each monitor of this peer the lines that its user may see. */
  deliver(lines: readonly MonitorLine[], skipped: number): void {
    for (const client of this.#clients) {
      if (!this.#host.mayMonitor(client)) continue;

      const texts = lines.filter(({ origin }) => maySee(client, origin, this.#host.users)).map(({ text }) => text);
      if (skipped > 0) texts.push(this.#textOf(0, 'selfman', ['skipped', String(skipped)]));
      if (texts.length > 0) this.#host.push(client, bytesOfText(texts.join('')));
    }
  }

  #textOf(database: number, source: string, words: readonly Key[]): string {
    const seconds = (this.#host.clock.wallMs() / 1_000).toFixed(6);
    return `+${seconds} [${database} ${source}] ${words.map(quoted).join(' ')}\r\n`;
  }

  #askPeers(done: () => void): void {
    if (this.#host.level() < levelFor.inspection) done();
    else this.#host.broker.announce({ kind: 'monitor' }, done);
  }

  #renewLater(): void {
    this.#isRenewing = true;
    this.#host.after(monitorRenewMs, () => {
      this.#isRenewing = this.#clients.size > 0;
      if (this.#isRenewing) this.#askPeers(() => this.#renewLater());
    });
  }
}

function quoted(word: Key): string {
  const escaped = (byte: string): string => escapes[byte] ?? `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return `"${word.replace(/["\\]|[^ -~]/g, escaped)}"`;
}
