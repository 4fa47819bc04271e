import { bool, encode, type Infer, key, list, parse, record, type Schema, text, u32 } from '../base/index.ts';
import type { Storage } from '../world/index.ts';
import { firstMember } from './foundingMessages.ts';
import { hashOf } from './hash.ts';
import { type PeerId, type PeerInfo, peerStatus } from './membership.ts';

const selfRow = 'o/self';
const peersRow = 'o/peers';
const standsRow = 'o/stands';
const beginningRow = 'o/beginning';

/** The state that a peer must never lose: its system, its ring position, and whether it is creating the system. */
const belonging = record({ systemId: text, seat: key, isFounding: bool });
export type SystemMembership = Infer<typeof belonging>;

/**
 * How the system was created, if the peers of one list created it together: the members of its first cell, and whether
 * this peer has heard of a cell since. Until then its folder counts as empty.
 */
const beginning = record({ members: list(firstMember), hasCell: bool });
export type Beginning = Infer<typeof beginning>;

/** A peer as saved. Its generation may have ended by the next start. */
const acquaintance = record({
  id: text,
  name: text,
  address: text,
  redis: text,
  http: text,
  seat: key,
  status: peerStatus,
  revision: u32,
});
const acquaintances = list(acquaintance);
/** The zone and host of each peer, in a separate row: folders of earlier versions do not have it. */
const stands = list(record({ id: text, zone: text, host: text }));

/** Reads the system that a peer belongs to from its storage. */
export function belongingIn(rows: Pick<Storage, 'get'>): SystemMembership | undefined | 'damaged' {
  const row = rows.get(selfRow);
  if (row === undefined || row === 'damaged') return row;
  const parsed = parse(belonging, row);
  return parsed.ok ? parsed.value : 'damaged';
}

/** The state that the overlay keeps across restarts, as rows of the storage engine. */
export class PersistedPeers {
  readonly #storage: Storage;

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  belonging(): SystemMembership | undefined | 'damaged' {
    return belongingIn(this.#storage);
  }

  /** Returns the ticket of the commit. The peer belongs to the system once that commit is synced. */
  saveBelonging(value: SystemMembership, began?: Beginning): number {
    const rows = [{ key: selfRow, value: encode(belonging, value) }];
    if (began !== undefined) rows.push({ key: beginningRow, value: encode(beginning, began) });
    return this.#storage.commit({ clear: [], rows });
  }

  beginning(): Beginning | undefined {
    const row = this.#storage.get(beginningRow);
    const parsed = row === undefined || row === 'damaged' ? undefined : parse(beginning, row);
    return parsed?.ok ? parsed.value : undefined;
  }

  /** The last saved revision of a peer. */
  statementOf(id: PeerId): number {
    return this.#listIn(peersRow, acquaintances).find((peer) => peer.id === id)?.revision ?? 0;
  }

  hasLeft(id: PeerId): boolean {
    return this.#listIn(peersRow, acquaintances).find((peer) => peer.id === id)?.status === 'left';
  }

  /**
   * The saved peers, as contacts. They are a convenience, so damaged ones are ignored. Only departures still hold;
   * anything that these peers publish now counts as new. A number replaces the unknown generation.
   */
  peers(): PeerInfo[] {
    const known = new Map(this.#listIn(standsRow, stands).map((stand) => [stand.id, stand]));
    return this.#listIn(peersRow, acquaintances).map((peer) => {
      const { zone, host } = known.get(peer.id) ?? { zone: '', host: '' };
      const revision = peer.status === 'left' ? peer.revision : 0;
      const status = peer.status === 'suspected' || peer.status === 'leaving' ? 'alive' : peer.status;
      return { ...peer, revision, status, generation: hashOf(peer.id), cut: Number(status === 'dead'), zone, host };
    });
  }

  /** Returns the ticket of the commit. */
  savePeers(value: readonly PeerInfo[]): number {
    const rows = [
      { key: peersRow, value: encode(acquaintances, value) },
      { key: standsRow, value: encode(stands, value) },
    ];
    return this.#storage.commit({ clear: [], rows });
  }

  /** The list in a row. Empty if the row is missing or invalid. */
  #listIn<T>(name: string, schema: Schema<readonly T[]>): readonly T[] {
    const row = this.#storage.get(name);
    if (row === undefined || row === 'damaged') return [];
    const parsed = parse(schema, row);
    return parsed.ok ? parsed.value : [];
  }
}
