/** Commands of the store, their answers, and how both are encoded for the network. */

export type { AdminRequest } from './adminRequest.ts';
export {
  type Answer,
  answer,
  type ChangeRow,
  movedAnswer,
  movedResult,
  type OperationResult,
  type OutcomeState,
  operationResult,
  type PlainAnswer,
  type Problem,
  type RowAnswer,
  type SimpleAnswer,
  type Vote,
} from './answer.ts';
export { type ChangePosition, historyPlace, isBefore } from './changePosition.ts';
export {
  appKeyPrefix,
  type ClientReply,
  type ClientRequest,
  callChannelPrefix,
  clientReply,
  clientRequest,
} from './clientProtocol.ts';
export type { CollectionQuery, Combination, Edit, Element } from './collections/collectionCommand.ts';
export { type Field, fieldsOfRows, rowsOfFields } from './collections/fieldCommand.ts';
export type { Aggregate, Selection, Span } from './collections/sortedSetCommand.ts';
export {
  type Command,
  type CommandOf,
  type Condition,
  command,
  type Get,
  type SimpleCommand,
  simpleCommand,
} from './command.ts';
export type { Footprint } from './commandRow.ts';
export {
  canSplit,
  commandIn,
  footprintOf,
  footprintOfWork,
  isBrief,
  isDivisible,
  isFeed,
  isRead,
  isScript,
  isSimple,
  levelOf,
  needsNoSpace,
  needsNoSpaceIn,
  plainKeyOf,
  rangeOf,
  rangesOf,
  type Work,
  withPrefix,
} from './commandTraits.ts';
export {
  aboveDatabases,
  appStoresIn,
  appStoresRange,
  databaseCount,
  databaseOfKey,
  databaseOfRange,
  isBelowDatabases,
  isDatabaseBorder,
  partOfRange,
  prefixOfDatabase,
  rangeOfDatabase,
  reachesDatabases,
  storePrefixIn,
  withoutAppStores,
} from './databases.ts';
export { addDecimals, digitsMax, isDecimal } from './decimal.ts';
export {
  abridged,
  elementKeyBytes,
  elementPrefix,
  elementsOf,
  namesIn,
  rowOf,
  spelled,
  spelledRange,
} from './elementRow.ts';
export { type Expiry, type ExpiryCondition, expiryEntry, timeLength, timeOf } from './expiry.ts';
export { addIntegers, type Integer, isInteger, parseInteger } from './integer.ts';
export { commandBytesMax, fieldExpiryMsMax, groupBytesMax, highestCommandLevel, partBytesMax } from './limits.ts';
export {
  type AppliedOperation,
  appliedBatch,
  appliedGroup,
  type Batch,
  batch,
  type Operation,
  type OperationId,
  operationGroup,
  unnamedOperation,
} from './operation.ts';
export { accessMessage, accessProtocol, type RequestMessage } from './requestMessages.ts';
export { type Obstacle, type ReservationHolder, type ReservationRow, reservationRow } from './reservationCommand.ts';
export { behindScore, bytesOfScore, scoreBefore, scoreLength, scoreOf, spelledScore } from './score.ts';
export { type NetChange, netChange } from './scripts/netChange.ts';
export { scriptTag } from './scripts/scriptCommand.ts';
export { cellOfSession, sessionNameOf } from './sessionName.ts';
export { splitMessage } from './splitMessage.ts';
export type { ConsumerInfo, GroupInfo, PendingEntry, StreamEntry, StreamResult } from './streams/streamAnswer.ts';
export type { StreamEdit, StreamQuery, StreamSource, StreamTrim } from './streams/streamCommand.ts';
export {
  firstIdAt,
  highestId,
  idAfter,
  idBefore,
  idOf,
  idPartMax,
  lowestId,
  msOfId,
  parseId,
  type StreamId,
  sequenceOfId,
  textOfId,
} from './streams/streamId.ts';
export { elementOfItem, itemOfElement, type StreamItem } from './streams/streamItem.ts';
export {
  type ConsumerRecord,
  consumerRecord,
  delimited,
  entryFields,
  type GroupRecord,
  groupRecord,
  type PendingRecord,
  pendingRecord,
  type StreamHeader,
  splitDelimited,
  streamHeader,
  streamRecordOf,
  streamRowPrefixes,
} from './streams/streamRecords.ts';
export { hasSuccessChecks, withSuccessChecks } from './successChecks.ts';
export { areWithin, coordinatorOf, type TransactionName, twoPhaseId, within } from './transactionName.ts';
export {
  barOf,
  bytesOfRecord,
  type Intended,
  type IntendedChange,
  type IntendedElement,
  type IntendedWrite,
  partOfRecord,
  recordOf,
  type TransactionRecord,
} from './transactionRecord.ts';
export {
  type BasicCollectionKind,
  bytesOfHead,
  type CollectionHead,
  type CollectionKind,
  type ExpiringFields,
  headOf,
  type ValueKind,
  valueKinds,
} from './valueKind.ts';
