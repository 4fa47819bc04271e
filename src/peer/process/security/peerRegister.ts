import { failure, type Result, success } from '../../../foundation/base/index.ts';
import {
  authoritiesIn,
  authoritiesOf,
  idOfAuthority,
  listOf,
  openWith,
  type PeerCredential,
  type PeerKeys,
  publicKeyHashOf,
  publicKeyOf,
} from '../../../foundation/security/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { admissionOf, invitedPeer, isPresent, type PeerSnapshot, peerReader } from './peerRecords.ts';

/** The interface by which the register reaches its peer. */
export interface RegisterHost {
  readonly credential: PeerCredential;
  readonly name: string;
  /** The hash of the password for commands on this machine. */
  readonly login: string;
  /** The hashes of the keys of the other peers of this process. */
  readonly seats: readonly string[];
  /** Stores the keys in the folder; false if the disk refuses. */
  save(keys: PeerKeys): boolean;
  /** Gets the hashes with which commands on the machines of the peers log in. */
  onLogins(logins: readonly string[]): void;
  /** This peer has written its record for the first time. */
  onJoined(): void;
}

/** Knows the peers of the system by their keys. Expelled ones are refused, whatever certificate they show. */
export class PeerRegister {
  readonly #records: RecordStore;
  readonly #host: RegisterHost;
  readonly #key: string;
  readonly #readPeers: () => Promise<Result<PeerSnapshot, string>>;
  #latest: PeerSnapshot | undefined;
  /** Reads are numbered, because a slow one must not replace a later one. */
  #readsBegun = 0;
  #readApplied = 0;

  constructor(records: RecordStore, host: RegisterHost) {
    this.#records = records;
    this.#host = host;
    this.#readPeers = peerReader(records);
    this.#key = publicKeyHashOf(host.credential.keys.key);
  }

  /** Whether the only peers with this name were expelled. */
  isExpelled(name: string): boolean {
    const named = [...(this.#latest?.peers.values() ?? [])].filter((peer) => peer.name === name);
    return named.length > 0 && !named.some(isPresent);
  }

  /** Reads the records, follows them, and updates that of this peer. */
  async reconcile(): Promise<Result<PeerSnapshot, string>> {
    const number = ++this.#readsBegun;
    const read = await this.#readPeers();
    if (!read.ok || number < this.#readApplied) return read;

    this.#readApplied = number;
    this.#follow(read.value);
    await this.#register(read.value);
    return read;
  }

  /** Removes a peer by its name, with the other peers of its process. False if there is none. */
  async expel(name: string): Promise<Result<boolean, string>> {
    const done = await this.#records.transact(async (tx) => {
      const current = await tx.get(systemRecords.authority);
      const peers = [...(await tx.list(systemRecords.peers))].map(([key, peer]) => ({ key, peer }));
      const present = peers.filter(({ peer }) => isPresent(peer) && peer.name !== '');
      const meant = present.filter(({ peer }) => peer.name === name || peer.name.startsWith(`${name}/`));
      if (meant.length > 0 && meant.length === present.length) return 'last';

      const mark = { expelledAtMs: Date.now(), ...(current && { exposed: current.id }) };
      for (const { key, peer } of meant)
        tx.put(systemRecords.peers.at(key), { name: peer.name, login: peer.login, ...mark });
      return meant.length > 0;
    });

    if (!done.ok) return done;
    if (done.value === 'last') return failure('it is the only peer of the system');

    await this.reconcile();
    return success(done.value);
  }

  #follow(snapshot: PeerSnapshot): void {
    this.#latest = snapshot;
    const { credential, login } = this.#host;
    const present = [...snapshot.peers.values()].filter(isPresent);
    this.#host.onLogins([...new Set([login, ...present.map((peer) => peer.login)])].filter((hash) => hash !== ''));

    const { isClosed, ...peers } = admissionOf(snapshot, false);
    if (peers.expelled.includes(this.#key)) return credential.onExpelled();

    const wanted = { ...this.#withEnvelope(credential.keys, snapshot), peers };
    const isSame = JSON.stringify(wanted) === JSON.stringify(credential.keys);
    // A new authority is used after it is stored. Expulsions count at once.
    const keys = isSame || this.#host.save(wanted) ? wanted : credential.keys;
    credential.update(keys, { ...peers, isClosed: isClosed || isBehind(keys, snapshot) });
  }

  /** The keys with the authorities that another peer has sent to this one. */
  #withEnvelope(keys: PeerKeys, snapshot: PeerSnapshot): PeerKeys {
    const { envelope } = snapshot.peers.get(this.#key) ?? {};
    if (envelope === undefined || envelope.authority !== snapshot.current?.id || !isBehind(keys, snapshot)) return keys;
    const sent = authoritiesIn(openWith(keys.key, envelope.sealed) ?? '');
    return sent === undefined ? keys : { ...keys, ...authoritiesOf([...listOf(sent), ...listOf(keys)]) };
  }

  /** A peer that was expelled stays so. */
  async #register({ peers }: PeerSnapshot): Promise<void> {
    const { credential, name, login, seats } = this.#host;
    const { key, authority } = credential.keys;
    const id = idOfAuthority(authority);
    const known = peers.get(this.#key);
    const isWritten = known?.name === name && known.login === login && known.authority === id;
    const missing = seats.filter((seat) => !peers.has(seat));
    if (isWritten && missing.length === 0) return;

    const own = { name, login, publicKey: publicKeyOf(key).toString('base64'), authority: id };
    const written = await this.#records.transact(async (tx) => {
      const record = await tx.get(systemRecords.peers.at(this.#key));
      if (record !== undefined && !isPresent(record)) return false;

      const envelope = record?.envelope?.authority === own.authority ? undefined : record?.envelope;
      tx.put(systemRecords.peers.at(this.#key), { ...own, ...(envelope && { envelope }) });
      for (const seat of missing)
        if ((await tx.get(systemRecords.peers.at(seat))) === undefined)
          tx.put(systemRecords.peers.at(seat), invitedPeer);

      return !record?.name;
    });

    if (written.ok && written.value) this.#host.onJoined();
  }
}

/** Whether the system has an authority that these keys lack. */
export function isBehind(keys: PeerKeys, { current }: Pick<PeerSnapshot, 'current'>): boolean {
  return current !== undefined && !listOf(keys).some((one) => idOfAuthority(one) === current.id);
}
