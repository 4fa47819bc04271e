/** The loops and named components of applications: their records, leases, fenced commits and damping, without I/O. */

export type { AppHost } from './appHost.ts';
export { AppInstance } from './appInstance.ts';
export type { Turn } from './callable/activation/turn.ts';
export { CallableComponents } from './callable/callableComponents.ts';
export type { CallableHost, ValueEncoding } from './callable/callableHost.ts';
export { CallError, checkSize } from './callable/callError.ts';
export type { Call } from './callable/caller.ts';
export {
  type Address,
  callableKeyOf,
  callablePrefix,
  labelOf,
  memberKey,
  RangeKeys,
  rangeOf,
  readPage,
  ringKey,
  ringPrefix,
} from './callable/keys.ts';
export {
  callsMax,
  defaultSleepAfterMs,
  defaultTimeoutMs,
  nameLengthMax,
  rangeCount,
  receiptMs,
  storeRetryMs,
  timeoutMsMax,
  typesMax,
  valueBytesMax,
  waitMsMax,
} from './callable/limits.ts';
export type { Outcome } from './callable/messages.ts';
export { Balance } from './callable/placement/balance.ts';
export { allRanges, RingView, ringRecord } from './callable/placement/ringView.ts';
export { type CallableProgram, type DefinitionParts, definitionOf } from './callable/program.ts';
export {
  fenceOf,
  isRestorable,
  outlastsRestore,
  restoredValue,
  restoreFenceKey,
  restoreReceiptKey,
  restoringWork,
  stampOfRestore,
} from './callable/restoredRecords.ts';
export {
  type Content,
  decoded,
  isEmpty,
  noContent,
  type StoredComponent,
  type StoredEvents,
  storedComponent,
  storedEvents,
  storedMessage,
} from './callable/storedValues.ts';
export { findNodes, setAttributes } from './componentGraph.ts';
export { adviceLeftIn, cooldownLeftIn } from './damper.ts';
export {
  type Damping,
  type LoopRules,
  type LoopWrites,
  problemOfDefinition,
  type Settings,
} from './definition.ts';
export {
  aFunction,
  between,
  type Check,
  isObject,
  nameAdvice,
  optional,
  problemIn,
  problemOfAttributes,
  shown,
  someAttributes,
} from './fieldChecks.ts';
export type { InspectionRequest } from './inspection.ts';
export { callTimeoutMs, componentsMax, durationMsMax, inspectionMs, nodesShownMax, usualTiming } from './limits.ts';
export { textOfThrown } from './loopPass.ts';
export type { LoopProgram } from './loopRunner.ts';
export {
  attributeKey,
  type ComponentRecord,
  componentKey,
  componentRecordIn,
  decisionIn,
  decisionPrefix,
  instanceOf,
  jsonIn,
  type LoopDecision,
  type LoopState,
  leaseKey,
  namePattern,
  type Output,
  printable,
  putJson,
  readAll,
  recordPrefix,
  requestKey,
  responseKey,
} from './records.ts';
export { RecordView } from './recordView.ts';
export { type LoopSimulation, type ModelContext, simulateLoops } from './simulation.ts';
export { keyOfText } from './writes.ts';
