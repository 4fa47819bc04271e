/**
 * Components with typed ports that are connected by channels and run by one ready queue. The semantics are those of
 * Kompics (Arad, Dowling, Haridi 2009). Routes are compiled when the structure changes. References are as in Kompact;
 * attributes, reflection and paths as in Fractal. Reconfigurations are atomic.
 */

export {
  type Ask,
  type AskOptions,
  ask,
  type Correlated,
  type Correlation,
  correlation,
  type RequestError,
  type RequestPayload,
} from './ask.ts';
export {
  type Attribute,
  type Attributes,
  type AttributeType,
  attribute,
  type OwnAttributes,
  type ValueOf,
} from './attribute.ts';
export type { Channel, ConnectOptions, Select } from './channel.ts';
export type { Context } from './context.ts';
export {
  type AnyDefinition,
  type AnyHandle,
  type CreateOptions,
  component,
  type Definition,
  type Handle,
  type LifecycleState,
  substitute,
  type Upgrade,
} from './definition.ts';
export * from './deprecated.ts';
export { type AnyEvents, type EventType, event, type PayloadOf } from './event.ts';
export { crossingsOf, type EventCodec, emitDecoded, onDecoded, type PortEnd } from './eventCodec.ts';
export type { Occupation, OccupyOptions } from './occupation.ts';
export { type OpenEventType, openEvent, type SubtypesHeard, type SubtypesSaid, subtype } from './openEvent.ts';
export {
  type AnyPort,
  type InsideProvided,
  type InsideRequired,
  type Outside,
  type Ports,
  type PortType,
  port,
} from './port.ts';
export { type Packed, packState, unpackState } from './reconfiguration/packing.ts';
export { awakened, type Dormant, type Preservation, passivate } from './reconfiguration/passivation.ts';
export type { Change, MakeChange, Reconfigured, ReconfigureOptions } from './reconfiguration/reconfiguration.ts';
export type { ChronicleEntry } from './reconfiguration/reconfigurationLog.ts';
export {
  Rollout,
  type RolloutInit,
  type RolloutOutcome,
  type RolloutPlan,
  Rollouts,
} from './reconfiguration/rollout.ts';
export {
  RolloutTarget,
  type RolloutTargetInit,
  RolloutTargets,
  type SiteAnswer,
  type SiteRequest,
} from './reconfiguration/rolloutTarget.ts';
export { migrationBetween, upgrade } from './reconfiguration/upgrade.ts';
export type { Recipient, Ref } from './ref.ts';
export { encodeWithRefs, parseWithRefs, type RefCodec, reference } from './refCodec.ts';
export type { Graph } from './reflection/graph.ts';
export type {
  AttributeNode,
  ChannelNode,
  ComponentNode,
  GraphNode,
  PortNode,
  SystemNode,
} from './reflection/graphNode.ts';
export type { InventoryEntry, Partner } from './reflection/inventory.ts';
export { type Path, parsePath } from './reflection/path.ts';
export type { PathError } from './reflection/pathReader.ts';
export type { Query } from './reflection/query.ts';
export type { Found } from './reflection/question.ts';
export { type State, state } from './state.ts';
export type { Backoff, Fault, RestartRule, RestartScope, Substitute, Supervision } from './supervision.ts';
export { type Scheduler, System, type SystemOptions } from './system.ts';
export {
  type Bounds,
  oneOf,
  realNumber,
  shortText,
  truth,
  type ValueType,
  valueType,
  wholeNumber,
} from './valueType.ts';
