import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Admission } from '../../../foundation/security/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, unreachable, valuesOf } from '../core/recordStore.ts';

/** A peer of a system with TLS, by the hash of its key. */
export interface PeerRecord {
  /** Empty until a peer that was invited has started. */
  readonly name: string;
  /** The hash of the password with which commands on its machine log in. */
  readonly login: string;
  /** DER in base64. This and `authority` are missing for peers of version 0.3.0. */
  readonly publicKey?: string;
  /** The id of the authority that it has stored. */
  readonly authority?: string;
  /** The authorities that it lacks, encrypted for it alone, and the id of the newest. */
  readonly envelope?: { readonly authority: string; readonly sealed: string };
  /** When it was removed for good. */
  readonly expelledAtMs?: number;
  /** The id in the record `authority` at that time; missing if there was none. */
  readonly exposed?: string;
}

/** Written when the authority is replaced. */
export interface AuthorityRecord {
  readonly id: string;
  /** No record has a value that an earlier authority sealed. */
  readonly isResealed: boolean;
}

/** The records about peers at one time. */
export interface PeerSnapshot {
  readonly current: AuthorityRecord | undefined;
  /** By the hashes of their keys. */
  readonly peers: ReadonlyMap<string, PeerRecord>;
}

/** The record of a key that may connect, before its peer has started. */
export const invitedPeer: PeerRecord = { name: '', login: '' };

/** Returns a function that reads the records about peers. After its first call it fetches only their changes. */
export function peerReader(records: RecordStore): () => Promise<Result<PeerSnapshot, string>> {
  const authority = records.mirror(systemRecords.authority);
  const peers = records.mirror(systemRecords.peers);
  return () =>
    new Promise((done) =>
      authority.readWith(peers, (found) => {
        if (found === undefined) return done(failure(unreachable));
        done(success({ current: found[0].get('')?.value, peers: valuesOf(found[1]) }));
      }),
    );
}

export function isPresent({ expelledAtMs }: PeerRecord): boolean {
  return expelledAtMs === undefined;
}

/** Whether an expelled machine has the key of the current authority, and can sign certificates with it. */
export function isExposed({ current, peers }: PeerSnapshot): boolean {
  return [...peers.values()].some((peer) => !isPresent(peer) && peer.exposed === current?.id);
}

/** `isBehind`: this peer does not have the current authority yet, so it cannot tell which peers have it. */
export function admissionOf(snapshot: PeerSnapshot, isBehind: boolean): Admission {
  const keysOf = (wanted: boolean): string[] =>
    [...snapshot.peers].filter(([, peer]) => isPresent(peer) === wanted).map(([key]) => key);
  return { present: keysOf(true), expelled: keysOf(false), isClosed: isBehind || isExposed(snapshot) };
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    peers: PeerRecord;
    authority: AuthorityRecord;
  }
}
