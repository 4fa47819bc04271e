import { type Infer, optional, text, union, variant } from '../../../base/index.ts';
import { protocol } from '../../../world/index.ts';
import { contact } from '../contact.ts';
import { ringMessage } from '../messages.ts';

/** Messages between the virtual nodes of peers. Each names the receiving and the sending virtual node. */
export const virtualNodeMessage = union({
  say: variant(1, { to: text, from: text, message: ringMessage }),
  /**
   * This virtual node does not exist here: it was removed, or belonged to an earlier generation of this peer. `asker`
   * can contact `instead`.
   */
  gone: variant(2, { seat: text, asker: text, instead: optional(contact) }),
});
export type SeatMessage = Infer<typeof virtualNodeMessage>;
export type SeatGone = Extract<SeatMessage, { readonly kind: 'gone' }>;

export const seatProtocol = protocol('seats', 8, virtualNodeMessage, { mayJoin: true });
