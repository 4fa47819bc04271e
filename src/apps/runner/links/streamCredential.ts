import { type Admission, idOfAuthority, PeerCredential, readKeys } from '../../../foundation/security/index.ts';

/** The peers that may open streams, and the id of their authority. Missing without TLS, and until they are known. */
export interface TrustedPeers {
  readonly admission?: Admission | undefined;
  readonly authority?: string | undefined;
}

/** The credential of the peer, in one of its child processes. */
export class StreamCredential {
  readonly #folder: string;
  /** Undefined without TLS. */
  readonly value: PeerCredential | undefined;

  /** `folder`: that of the keys; empty without TLS. */
  constructor(folder: string) {
    const keys = folder === '' ? undefined : readKeys(folder);

    this.#folder = folder;
    this.value = keys?.ok && keys.value !== undefined ? new PeerCredential(keys.value, []) : undefined;
  }

  /** After the authority was replaced, the peer has stored the new one. */
  follow({ admission, authority }: TrustedPeers): void {
    if (this.value === undefined || admission === undefined) return;

    const { keys } = this.value;
    const stored = authority === idOfAuthority(keys.authority) ? undefined : readKeys(this.#folder);
    this.value.update((stored?.ok && stored.value) || keys, admission);
  }
}
