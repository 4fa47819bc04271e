/** Feedback loops and named components for applications: each runs in exactly one instance, and moves when that ends. */

export { type App, type AppOptions, openApp } from './app.ts';
export type { Components, SubscribeOptions } from './callable/callables.ts';
export {
  type AnyCalls,
  type Callable,
  type CallableDefinition,
  callable,
  type HandlerTransaction,
  type HasCalls,
  type Messages,
  type Self,
  type Stub,
  type TimerOptions,
} from './callable/definition.ts';
export type { Unsubscribe } from './callable/subscriptions.ts';
export {
  CallError,
  type Damping,
  type LoopDecision,
  type LoopRules,
  type LoopSimulation,
  type LoopWrites,
  type ModelContext,
  type Output,
  type Settings,
  simulateLoops,
} from './core/index.ts';
export type { OnError } from './errorLog.ts';
export { type Loop, type LoopDefinition, loop } from './loop.ts';
