import { bool, type Infer, list, record, text, union, variant } from '../base/index.ts';
import { protocol } from '../world/index.ts';

/** A member that the first cell of a system begins with. */
export const firstMember = record({ id: text, address: text });
export type FirstMember = Infer<typeof firstMember>;

/**
 * Between the peers that are started with the same list of addresses (docs/internals/founding.md). `at` is the address at which the asker
 * calls the other peer. Released peers skip this protocol.
 */
export const foundingMessage = union({
  /** Do you belong to a system? `mayBegin`: the sender is the first of the list, and begins the system if no peer does. */
  ask: variant(1, { peer: text, at: text, run: text, nonce: text, peers: list(text), mayBegin: bool }),
  /** No. `nonce` is that of the question. A later `begin` for this peer must carry `own`. */
  empty: variant(2, { peer: text, at: text, nonce: text, own: text }),
  /** The lists of the two peers differ. `peers` is the sender's list. */
  differs: variant(3, { nonce: text, peers: list(text) }),
  /** Yes: `systemId`, whose first cell begins with these members. A peer that is not among them asks to join. */
  begin: variant(4, { nonce: text, systemId: text, members: list(firstMember) }),
});
export type FoundingMessage = Infer<typeof foundingMessage>;

export const foundingProtocol = protocol('founding', 14, foundingMessage, { mayJoin: true });
