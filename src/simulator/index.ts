/**
 * Simulator: runs scenarios with faults on whole systems and checks what their clients saw. Trials do the same for your
 * own programs: see `Trial` and `simulate`.
 */

export {
  type Access,
  type Bandwidth,
  type ClientEars,
  type Coordinate,
  constantLatency,
  delayBetween,
  type Flow,
  fairShares,
  type HostFault,
  type Latency,
  logNormalLatency,
  type Moment,
  matrixLatency,
  matrixOf,
  type Nat,
  type NatAllocation,
  type NatScope,
  type NetworkConditions,
  natTypes,
  type PeerRun,
  type Place,
  parseTraceLine,
  type Reach,
  reachBetween,
  SimulatedHost,
  SimulatedNetwork,
  type StartPeer,
  type Trace,
  type TraceFilter,
  type TraceLine,
  traceLineText,
  Universe,
  type UniverseOptions,
  uniformLatency,
} from '../foundation/world/simulated/index.ts';
export { type Act, describe, History, type Operation } from './checks/history.ts';
export { checkLinearizable } from './checks/linearizability.ts';
export { linearizable, type SequentialModel } from './checks/sequential.ts';
export { type ReadsAndWrites, strictlySerializable, type TransactionModel } from './checks/serializability.ts';
export { coverageNames, type Seen } from './coverage.ts';
export * from './deprecated.ts';
export { spaceTimeDiagram } from './diagram.ts';
export type { Fault, FaultKind, PeerFault } from './faults/fault.ts';
export type { FaultWeights } from './faults/swarm.ts';
export {
  InteractiveRings,
  type InteractiveRingsOptions,
  type RingIntervention,
  ringFaults,
} from './interactive/interactiveRings.ts';
export type { InteractiveRun } from './interactive/interactiveRun.ts';
export { InteractiveStore, type Intervention, type Scene, type WatchedPeer } from './interactive/interactiveStore.ts';
export type { ManualFault } from './interactive/manualFaults.ts';
export { repeatEverySeeds } from './limits.ts';
export { type RingLinks, ringLinks } from './rings/ringLinks.ts';
export type { Hanging, MappedRing } from './rings/ringMap.ts';
export type { RingPeerScene, RingScene } from './rings/ringScene.ts';
export { checkRepeats, type RunOptions, type RunReport, recordSeed, runScript, runSeed } from './run.ts';
export { type Scenario, scenarioNamed, scenarios } from './scenario.ts';
export { parseScript, scriptText } from './script.ts';
export type { MinimiseOptions } from './shrinking/deltaDebugging.ts';
export { type Shrunk, shrink } from './shrinking/shrinking.ts';
export {
  type AskStep,
  type CallStep,
  type ChangeStep,
  type FaultStep,
  type Script,
  type Step,
  stepText,
  type TransferStep,
  type TrialScript,
  type TrialStep,
} from './step.ts';
export {
  type Action,
  type ActionContext,
  anyFault,
  asks,
  crash,
  fault,
  heal,
  join,
  leave,
  type PlannedStep,
  partition,
  pause,
  reconfigure,
  restart,
} from './trials/action.ts';
export { type Check, eventually, type Holds, history, invariant, type Views } from './trials/check.ts';
export {
  constant,
  type Distribution,
  exponential,
  logNormal,
  normal,
  uniform,
  zipf,
} from './trials/distribution.ts';
export { type Exchange, exchangeText } from './trials/exchange.ts';
export {
  type Awaited,
  type Course,
  type Process,
  type StartCondition,
  schedule,
  startAfter,
  startAt,
  startWith,
  stochastic,
  type Termination,
  terminate,
} from './trials/process.ts';
export {
  checkTrialRepeats,
  type Exploration,
  type ExploreOptions,
  explore,
  recordTrial,
  replay,
  type ShrunkTrial,
  shrinkTrial,
  simulate,
  type Trial,
} from './trials/trial.ts';
export type { TrialReport } from './trials/trialRun.ts';
