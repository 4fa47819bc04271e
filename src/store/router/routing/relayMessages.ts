import { type Infer, text, union, variant } from '../../../foundation/base/index.ts';
import { protocol } from '../../../foundation/world/index.ts';
import { accessMessage } from '../../command/index.ts';

/** Used from feature level 1 on: messages between two peers whose link is cut, through one that reaches both. */
const relayMessage = union({
  /** Forward this to the peer at that address. */
  carry: variant(1, { to: text, message: accessMessage }),
  /** A forwarded message of the peer at that address. It is not forwarded again. */
  carried: variant(2, { from: text, message: accessMessage }),
});
export type RelayMessage = Infer<typeof relayMessage>;

export const relayProtocol = protocol('relay', 15, relayMessage);
