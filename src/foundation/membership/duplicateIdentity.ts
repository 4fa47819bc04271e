import type { Address } from '../world/index.ts';
import { twinSequenceFirst, twinsMax } from './limits.ts';
import type { PeerInfo } from './membership.ts';
import type { OverlayMessage } from './messages.ts';
import type { PeerTable } from './peerTable.ts';

interface Twin {
  /** The address of the peer that started later. */
  readonly address: Address;
  readonly original: PeerInfo;
}

/**
 * Detects one identity that runs in two places, for example after the image of a volume was restored beside the
 * original. A peer that moved to a new address looks the same, so this class probes the old address: only an answer
 * from there proves that there are two. Only a peer that has just started asks to join, and this tells which of the two
 * must stop.
 */
export class DuplicateIdentity {
  readonly #table: PeerTable;
  readonly #send: (to: Address, message: OverlayMessage) => void;
  readonly #probed = new Map<number, Twin>();
  #sequence = twinSequenceFirst;

  constructor(table: PeerTable, send: (to: Address, message: OverlayMessage) => void) {
    this.#table = table;
    this.#send = send;
  }

  /** A peer started at `address` with the identity of a peer that was alive elsewhere a moment ago. */
  suspect(address: Address, original: PeerInfo): void {
    const sequence = this.#sequence++;
    this.#probed.set(sequence, { address, original });
    if (this.#probed.size > twinsMax) this.#probed.delete(this.#probed.keys().next().value!);

    const { generation } = this.#table.self;
    this.#send(original.address, {
      kind: 'ping',
      sequence,
      from: generation,
      target: original.generation,
      isDoubted: false,
    });
  }

  /** Returns true if the answer belongs to a probe of this class. The peer that started later is then told to stop. */
  acknowledged(sequence: number): boolean {
    const twin = this.#probed.get(sequence);
    if (twin === undefined) return false;

    this.#probed.delete(sequence);
    const { id, address } = twin.original;
    const reason =
      `this data folder is a copy of that of the peer at ${address}, for example from the image of a volume. ` +
      'Start this peer with an empty folder and --join';
    this.#send(twin.address, { kind: 'refuse', peer: id, reason, isFinal: true });
    return true;
  }
}
