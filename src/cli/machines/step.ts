import { reminderMs } from './limits.ts';

/** One change of a machine. */
export interface Step {
  /** An imperative, as the plan lists it. */
  readonly text: string;
  run(): Promise<void>;
}

/** Runs steps in turn, and prints their progress after the name of their machine. */
export async function runSteps(name: string, steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    const beganMs = performance.now();
    const seconds = (): number => Math.round((performance.now() - beganMs) / 1000);

    console.log(`${name}: ${step.text} ...`);
    const reminder = setInterval(() => console.log(`${name}: still at work after ${seconds()} s`), reminderMs);
    await step.run().finally(() => clearInterval(reminder));
    console.log(`${name}: done in ${seconds()} s`);
  }
}
