/**
 * The interfaces between a peer and its outside: clock, timers, randomness, disk and network. The real and the
 * simulated world implement them. The schemas that declare the messages of a protocol are exported here too.
 */
export {
  type Bytes,
  bool,
  bytes,
  empty,
  encode,
  f64,
  type Infer,
  i64,
  key,
  lazy,
  list,
  mapped,
  oneOf,
  optional,
  orThrow as must,
  parse,
  type Result,
  record,
  type Schema,
  text,
  u8,
  u16,
  u32,
  union,
  type Variant,
  variant,
  varint,
} from '../base/index.ts';
export { type BusyPeers, patientClockOf } from './busyPeers.ts';
export { type ClientStreams, listenerOver, type StreamReport } from './clientStreams.ts';
export * from './deprecated.ts';
export { type DiskReport, durabilityOver, type ReportingDisk } from './durability.ts';
export {
  addressOfSender,
  type Frame,
  type FrameStart,
  FrameWriter,
  frameBytes,
  frameLengthBytes,
  frameStart,
  MessageCursor,
  type Sender,
  wireSystem,
  wireVersion,
} from './frame.ts';
export * from './limits.ts';
export { type ConnectionId, Listener } from './listener.ts';
export type { Measured, Meter } from './meter.ts';
export {
  type Address,
  type Incoming,
  Links,
  type NetworkPort,
  noSystemId,
  type Outgoing,
  type Protocol,
  type Protocols,
  protocol,
} from './network.ts';
export type { Platform, TransportPorts } from './platform.ts';
export {
  type AskProgram,
  type Program,
  type ProgramInit,
  type ServicePort,
  type ServiceRequest,
  service,
} from './program.ts';
export { programRoot } from './programRoot.ts';
export {
  type Batch,
  Durability,
  type JournalPosition,
  type JournalRecord,
  type Recovery,
  type Row,
  type Scan,
  type ScanLimit,
  type Snapshot,
  type Storage,
} from './storage.ts';
export { type ArrivedFrame, transportOver, type Wire, type WireReport } from './transport.ts';
export type { Clock, Entropy, Identity, Timeout, Timer, World } from './world.ts';
export { failpointTopic, type Level, type Log } from './world.ts';
