import { createHash } from 'node:crypto';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import {
  authoritiesOf,
  authorityHashOf,
  type JoinRequest,
  listOf,
  newInvitation,
  type PeerCredential,
  textOfInvitation,
  type Welcome,
} from '../../../foundation/security/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { invitationMs } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { invitedPeer, isPresent } from './peerRecords.ts';

/** An invitation as the system remembers it. */
interface InvitationRecord {
  readonly secretHash: string;
  /** The key hash of the peer that used it. */
  readonly usedBy?: string;
}

const { invitations, peers } = systemRecords;
const used = 'This invitation was used, withdrawn, or is older than 24 hours. Run selfman invite again';

/** Makes invitations, and lets newcomers redeem them. Each works once, at any peer. */
export class InvitationService {
  readonly #records: RecordStore;
  readonly #credential: Pick<PeerCredential, 'keys'>;
  readonly #contacts: () => Promise<readonly string[]>;

  /** `contacts`: the addresses of peers that a newcomer can call. */
  constructor(
    records: RecordStore,
    credential: Pick<PeerCredential, 'keys'>,
    contacts: () => Promise<readonly string[]>,
  ) {
    this.#records = records;
    this.#credential = credential;
    this.#contacts = contacts;
  }

  /** Returns the line that the new machine needs. */
  async invite(): Promise<Result<string, string>> {
    const invitation = newInvitation(authorityHashOf(this.#credential.keys.authority), await this.#contacts());
    const record = { secretHash: hashOf(invitation.secret) };
    const stored = await this.#records.put(invitations.at(invitation.id), record, { expiresAfterMs: invitationMs });
    return stored.ok ? success(textOfInvitation(invitation)) : stored;
  }

  /** One transaction marks the invitation as used, so of two newcomers with the same line only one joins. */
  async redeem({ id, secret, key, isProven }: JoinRequest): Promise<Result<Welcome, string>> {
    const marked = await this.#records.transact(async (tx) => {
      const record = await tx.get(invitations.at(id));
      if (record === undefined || record.secretHash !== hashOf(secret) || (record.usedBy ?? key) !== key) return false;

      const peer = await tx.get(peers.at(key));
      // Any client can name the key of a peer.
      if (peer !== undefined && !(isProven && isPresent(peer))) return false;
      if (record.usedBy !== undefined) return isProven;

      tx.put(invitations.at(id), { ...record, usedBy: key }, { expiresAfterMs: invitationMs });
      // Where peers were expelled only known keys may connect. The newcomer completes this when it has started.
      if (peer === undefined) tx.put(peers.at(key), invitedPeer);
      return true;
    });
    if (!marked.ok) return failure(`The system cannot check the invitation now: ${marked.error}`);
    return marked.value
      ? success({ ...authoritiesOf(listOf(this.#credential.keys)), contacts: await this.#contacts() })
      : failure(used);
  }
}

function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    invitations: InvitationRecord;
  }
}
