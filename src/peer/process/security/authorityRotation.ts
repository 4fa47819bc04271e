import { failure, type Result, success } from '../../../foundation/base/index.ts';
import {
  type Authorities,
  authoritiesOf,
  type Credential,
  idOfAuthority,
  listOf,
  type PeerCredential,
  sealFor,
  textOfAuthorities,
} from '../../../foundation/security/index.ts';
import type { RotationReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { isPresent, type PeerRecord, type PeerSnapshot } from './peerRecords.ts';
import { isBehind } from './peerRegister.ts';

/** The interface by which a rotation reaches its peer. */
export interface RotationHost {
  readonly credential: PeerCredential;
  readonly name: string;
  /** Seals all values with the current authority. Resolves with the number of records that it changed. */
  reseal(): Promise<Result<number, string>>;
}

/** Replaces the authority of a running system (ROT-1 to ROT-3 in docs/internals/security.md). */
export class AuthorityRotation {
  readonly #records: RecordStore;
  readonly #host: RotationHost;

  constructor(records: RecordStore, host: RotationHost) {
    this.#records = records;
    this.#host = host;
  }

  /** One transaction names the new authority and leaves its key for each peer, so any peer may die after it (ROT-1). */
  async begin(next: Credential): Promise<Result<undefined, string>> {
    const { keys } = this.#host.credential;
    const id = idOfAuthority(next);
    const authorities = authoritiesOf([next, ...listOf(keys)]);
    const done = await this.#records.transact(async (tx) => {
      const current = await tx.get(systemRecords.authority);
      if (current?.id === id) return undefined;
      if (isBehind(keys, { current })) return 'this peer has not received the current key yet. Try again';
      if (listOf(keys).some((one) => idOfAuthority(one) === id))
        return 'the system has had this key before. Use a new one';

      // An attacker with the old key may have created and redeemed invitations.
      const { invitations, peers } = systemRecords;
      for (const invitation of (await tx.list(invitations)).keys()) tx.delete(invitations.at(invitation));
      for (const [key, peer] of await tx.list(peers)) {
        if (peer.name === '') tx.delete(peers.at(key));
        else if (needsEnvelope(peer, id)) tx.put(peers.at(key), withEnvelope(peer, authorities));
      }

      tx.put(systemRecords.authority, { id, isResealed: false });
      return undefined;
    });

    if (!done.ok) return done;
    return done.value === undefined ? success(undefined) : failure(done.value);
  }

  /** Continues an unfinished rotation. `alive`: the names of the peers that run. */
  async reconcile(snapshot: PeerSnapshot, alive: readonly string[]): Promise<void> {
    const { current, peers } = snapshot;
    const { credential, name } = this.#host;
    if (current === undefined || idOfAuthority(credential.keys.authority) !== current.id) return;

    const { waitingFor } = reportOf(snapshot, alive);
    // One peer is enough. If two both do it, their transactions have the same effect.
    if (alive.filter((one) => !waitingFor.includes(one)).sort()[0] !== name) return;

    for (const [key, peer] of peers) if (needsEnvelope(peer, current.id)) await this.#send(key, current.id);
    if (current.isResealed || waitingFor.length > 0) return;

    const changed = await this.#host.reseal();
    // Another pass follows until one finds nothing.
    if (!changed.ok || changed.value > 0) return;

    await this.#records.transact(async (tx) => {
      const latest = await tx.get(systemRecords.authority);
      if (latest?.id === current.id) tx.put(systemRecords.authority, { ...latest, isResealed: true });
    });
  }

  /** For a peer that had not told its public key when the rotation began. */
  async #send(key: string, id: string): Promise<void> {
    const { keys } = this.#host.credential;
    await this.#records.transact(async (tx) => {
      const current = await tx.get(systemRecords.authority);
      const peer = await tx.get(systemRecords.peers.at(key));
      if (current?.id === id && peer !== undefined && needsEnvelope(peer, id))
        tx.put(systemRecords.peers.at(key), withEnvelope(peer, keys));
    });
  }
}

/** How far the last rotation is. `alive`: the names of the peers that run. */
export function reportOf({ current, peers }: PeerSnapshot, alive: readonly string[]): RotationReport {
  if (current === undefined) return { waitingFor: [], isDone: true };
  const present = [...peers.values()].filter(isPresent);
  const isWaiting = (name: string): boolean => {
    const named = present.filter((peer) => peer.name === name);
    return named.length > 0 && !named.some(({ authority }) => authority === current.id);
  };
  return { waitingFor: alive.filter(isWaiting), isDone: current.isResealed };
}

/** An expelled peer gets none (ROT-2). */
function needsEnvelope(peer: PeerRecord, id: string): boolean {
  return isPresent(peer) && peer.publicKey !== undefined && peer.authority !== id && peer.envelope?.authority !== id;
}

function withEnvelope(peer: PeerRecord, authorities: Authorities): PeerRecord {
  const all = listOf(authorities);
  const held = all.findIndex((one) => idOfAuthority(one) === peer.authority);
  const sealed = sealFor(peer.publicKey!, textOfAuthorities(authoritiesOf(held < 0 ? all : all.slice(0, held))));
  return { ...peer, envelope: { authority: idOfAuthority(authorities.authority), sealed } };
}
