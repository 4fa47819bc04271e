import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect } from 'vitest';
import { bundledProgram } from '../../fixtures/testBed/bundledProgram.ts';
import { eventually } from '../../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../../fixtures/testBed/machine.ts';
import { type CounterApp, counterNames } from './counterApp.ts';
import type { Call, LoadPlan } from './loadProgram.ts';

/** Up to 100 calls a second through the ingresses of some machines. */
export class CounterLoad {
  /** In the order of their ends. */
  readonly calls: Call[] = [];
  readonly #app: CounterApp;
  readonly #process: ChildProcessWithoutNullStreams;

  private constructor(app: CounterApp, child: ChildProcessWithoutNullStreams) {
    this.#app = app;
    this.#process = child;

    child.stderr.pipe(process.stderr);
    createInterface({ input: child.stdout }).on('line', (line) => this.calls.push(JSON.parse(line)));
  }

  static async start(app: CounterApp, machines: readonly Machine[], names = counterNames): Promise<CounterLoad> {
    const { clients } = machines[0]!;
    const plan: LoadPlan = { app: app.name, hosts: machines.map(({ address }) => address), names };
    writeFileSync(join(clients.home, 'load.mjs'), await bundledProgram(join(import.meta.dirname, 'loadProgram.ts')));

    return new CounterLoad(app, clients.spawn(`node load.mjs '${JSON.stringify(plan)}'`));
  }

  get failures(): Call[] {
    return this.calls.filter(({ reply }) => reply === undefined);
  }

  /** Returns the acknowledged calls that began at this time or later. */
  since(sinceMs: number): Call[] {
    return this.calls.filter(({ reply, startMs }) => reply !== undefined && startMs >= sinceMs);
  }

  /** Waits until a new call has succeeded for each name, and returns the first such calls. */
  nextRound(): Promise<Call[]> {
    const sinceMs = Date.now();

    return eventually(async () => {
      const calls = this.since(sinceMs);
      const firsts = counterNames.flatMap((name) => calls.find((call) => call.name === name) ?? []);
      expect(firsts.length, `names that respond; last error: ${this.failures.at(-1)?.error}`).toBe(counterNames.length);

      return firsts;
    });
  }

  /** Ends the load. Checks that no call took effect twice, and that each acknowledged one is where its reply said. */
  async stopAndVerify(): Promise<void> {
    this.#process.stdin.end();
    await once(this.#process, 'close');

    const lists = await this.#app.request<number[][]>('/ids', ...counterNames);

    for (const [index, ids] of lists.entries()) {
      const calls = this.calls.filter(({ name }) => name === counterNames[index]);
      const unexplained = ids.filter((id, at) => ids.indexOf(id) !== at || !calls.some((call) => call.id === id));
      const lost = calls.filter(({ id, reply }) => reply !== undefined && ids[reply.count - 1] !== id);

      expect({ unexplained, lost }, counterNames[index]).toEqual({ unexplained: [], lost: [] });
    }

    const slowestMs = Math.max(...this.since(0).map(({ startMs, endMs }) => endMs - startMs));
    console.log(`${this.calls.length} calls, ${this.failures.length} failed; the slowest success took ${slowestMs} ms`);
  }
}
