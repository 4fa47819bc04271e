/** The router sends commands to the leaders of their cells, and coordinates transactions over several cells. */

export {
  type ChangeEvent,
  ChangeFeed,
  type ChangesAnswer,
  changesCommand,
  type Piece,
  rangeBehind,
} from './changeFeed.ts';
export { refuseCommand } from './commandSize.ts';
export { EventualFigures } from './eventualFigures.ts';
export { timedOut } from './pending.ts';
export { Router } from './router.ts';
export { reservedKeys } from './routing/keySpace.ts';
export { Relay } from './routing/relay.ts';
export { relayProtocol } from './routing/relayMessages.ts';
export { Routes } from './routing/routes.ts';
export { type Call, type CellSpan, type CommitWay, type Reply, replyTo, StorePort } from './storePort.ts';
