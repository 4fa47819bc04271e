/** Tasks, the interfaces of drivers and storage, variables and health checks. */

export { workOf } from './activity.ts';
export type { CheckHost } from './checkHost.ts';
export {
  addressesOf,
  baseEnvironment,
  environmentOf,
  identityVariables,
  runtimeVariables,
  secretValuesOf,
  systemVariables,
  type Variables,
  variablesOf,
} from './environment.ts';
export { type CheckRequest, type OnCheck, runHealthChecks } from './healthCheck.ts';
export { HealthProbe, loopDetected, noResponse } from './healthProbe.ts';
export { type ImpliedCheck, ImpliedWatch } from './impliedCheck.ts';
export { InstanceTls } from './instanceTls.ts';
export {
  calmCheckMs,
  failuresMax,
  healthCheckMs,
  refusalMsMax,
  startupCheckMs,
  tlsAttemptsMax,
  workerMs,
} from './limits.ts';
export { StartDeadline, type Symptom, symptomOf } from './startDeadline.ts';
export type { ExecuteOptions, Storage, StorageClaim, VolumeUser } from './storage.ts';
export {
  type BuildTask,
  type ClientTask,
  type CommandTask,
  type ContainerTask,
  type ExecTask,
  type InstanceTask,
  isContainerTask,
  type PackedRelease,
  type PlacedTask,
  type SiteTask,
  type StorageRequest,
  servesRequests,
  serviceOf,
  type Task,
  type WorkloadTask,
} from './task.ts';
export type { Driver, Workload, WorkloadEntry, WorkloadInit, WorkloadStart } from './workload.ts';
