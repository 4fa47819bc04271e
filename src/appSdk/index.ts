/** Feedback loops and named components for applications: each runs in exactly one instance, and moves when that ends. */

export { type App, openApp } from './app.ts';
export {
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
export { type Loop, type LoopDefinition, loop } from './loop.ts';
