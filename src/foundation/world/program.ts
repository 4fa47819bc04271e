import { type Definition, type EventType, event, type PortType, port, type Ref } from '../component/index.ts';
import type { Address } from './network.ts';
import type { Platform } from './platform.ts';

/** A call to one peer, and the reference that receives the answer: at most once, and perhaps never. */
export interface ServiceRequest<Call, Answer> {
  readonly call: Call;
  readonly reply: Ref<Answer>;
}

/** The port through which code outside of a system calls one of its peers. */
export type ServicePort<Call, Answer> = PortType<
  { readonly ask: EventType<ServiceRequest<Call, Answer>> },
  Readonly<Record<never, never>>
>;

/** Declares the port of a service with the types of its calls and answers, both readonly data. */
export function service<Call, Answer>(name: string): ServicePort<Call, Answer> {
  return port(name, { requests: { ask: event<ServiceRequest<Call, Answer>>() } });
}

/** The argument of a program's setup. It is the same in every world. */
export interface ProgramInit<View = unknown> {
  readonly platform: Platform;
  /** The addresses on which the peers of the system listen, including this one. */
  readonly peers: readonly Address[];
  /** Passes this peer's current state to the checks of a simulation. Does nothing if there are none. */
  readonly show: (view: View) => void;
}

/**
 * The program that runs on each peer of your own system: a component that provides a service and creates its components
 * for network and disk from the platform. The simulated and the real world run the same value. A program that needs
 * neither can be a component without `init`.
 */
export type Program<Call, Answer, View = unknown> =
  ProgramWith<Call, Answer, ProgramInit<View>> | ProgramWith<Call, Answer, void>;

/** A program whose setup receives a value of type `Init`, or nothing if that is void. */
export type ProgramWith<Call, Answer, Init> = Definition<
  { readonly service: ServicePort<Call, Answer> },
  Readonly<Record<never, never>>,
  Init
>;

/** Calls a running program from outside of its components. `done` receives the answer. */
export type AskProgram<Call, Answer> = Ref<{ readonly call: Call; readonly done: (answer: Answer) => void }>;
