import type { Key } from '../../../base/index.ts';
import { type Contact, isWithin } from '../contact.ts';
import type { RingMessageOf } from '../messages.ts';
import type { FullViewTable } from './fullViewTable.ts';

interface Item {
  readonly joined: Contact | undefined;
  readonly subject: Key;
  readonly ttl: number;
}

/** A message about joined and left peers, and the distance of its receiver in positions. */
export interface EventBatch {
  readonly places: number;
  readonly message: RingMessageOf<'news'>;
}

/**
 * Distributes to all peers who joined and who left (EDRA of D1HT, Monnerat and Amorim 2006). An event received with
 * time to live t is passed on once per interval to the peers 1, 2, 4 ... 2^(t-1) positions away, with the exponent as
 * the new time to live. So each of n peers hears of each event once, after at most log2 n steps, and many events share
 * a message.
 */
export class MembershipEvents {
  #items: Item[] = [];

  /** Number of events that wait to be passed on. */
  get size(): number {
    return this.#items.length;
  }

  joined(contact: Contact, ttl: number): void {
    if (ttl > 0) this.#items.push({ joined: contact, subject: contact.id, ttl });
  }

  left(id: Key, ttl: number): void {
    if (ttl > 0) this.#items.push({ joined: undefined, subject: id, ttl });
  }

  /** Returns the messages to be sent now, and removes the events. */
  take(self: Contact, fullViewTable: FullViewTable): readonly EventBatch[] {
    const items = this.#items;
    this.#items = [];

    const eventBatches: EventBatch[] = [];
    for (let ttl = 0; 2 ** ttl < fullViewTable.size; ttl++) {
      const receiver = fullViewTable.behind(2 ** ttl);
      // Peers up to the subject of an event, including the subject, know it already or are told by others.
      const told = items.filter((one) => one.ttl > ttl && !isWithin(self.id, one.subject, receiver.id));
      if (told.length === 0) continue;

      const joined = told.flatMap((one) => one.joined ?? []);
      const left = told.filter((one) => one.joined === undefined).map(({ subject }) => subject);
      eventBatches.push({ places: 2 ** ttl, message: { kind: 'news', ttl, joined, left } });
    }

    return eventBatches;
  }
}

/** The time to live of a new event: enough to reach all peers. */
export function ttlFor(peers: number): number {
  return Math.ceil(Math.log2(Math.max(2, peers)));
}
