/** The parts of an operation: permissions, parameters and responses. */

export { adminReplyOf } from './adminReply.ts';
export { limitBodyTime } from './bodyTimeout.ts';
export { changeIdOf, changeResponse, waiterOf, waitingResponse } from './changeResponse.ts';
export { type PublicClient, setOrigin } from './connectionOrigin.ts';
export {
  accessControl,
  type HttpLogin,
  isAdmin,
  loginOf,
  loginReportOf,
  mayReadLogs,
  mustHaveToken,
  requesterOf,
  usableKeys,
} from './httpAccess.ts';
export { lateStream, type WatchBegin } from './lateStream.ts';
export { lines } from './lineStream.ts';
export { eventStream, jsonOr, nameOf, type Operation, operation, type PeerServices, reply } from './operation.ts';
export { pageFile, pagePaths } from './pageFiles.ts';
export {
  checked,
  flag,
  keyParameter,
  limitParameter,
  optional,
  type Parameter,
  parseInput,
  required,
  textOrEmpty,
  wholeNumber,
} from './parameters.ts';
export { polledEvents, reportOrEvents } from './polledEvents.ts';
export { mayUseApp, ofUsableApps, refusalOfApp, tokenOf } from './tokenAccess.ts';
export { tunnelResponse } from './tunnelResponse.ts';
export { uploadFormIn } from './uploadForm.ts';
export { valueEvents } from './watchStream.ts';
