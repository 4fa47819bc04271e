/** The loops and named components of applications: their records, leases, fenced commits and damping, without I/O. */

export type { AppHost } from './appHost.ts';
export { AppInstance } from './appInstance.ts';
export { findNodes, setAttributes } from './componentGraph.ts';
export { cooldownLeftIn } from './damper.ts';
export {
  type Damping,
  type LoopRules,
  type LoopWrites,
  nameAdvice,
  problemOfDefinition,
  type Settings,
} from './definition.ts';
export type { InspectionRequest } from './inspection.ts';
export { callTimeoutMs, componentsMax, inspectionMs, nodesShownMax, usualTiming } from './limits.ts';
export { textOfThrown } from './loopPass.ts';
export type { LoopProgram } from './loopRunner.ts';
export {
  type ComponentRecord,
  componentKey,
  componentRecordIn,
  decisionIn,
  decisionPrefix,
  instanceOf,
  jsonIn,
  type LoopDecision,
  type LoopState,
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
