import { setTimeout as pause } from 'node:timers/promises';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { attemptEveryMs } from './limits.ts';
import type { System } from './system.ts';
import { tell } from './timeline.ts';
import { type BackgroundWorkload, backgroundWorkloads, type WriteWorkload, writeWorkloads } from './workloads.ts';

const clientOf = (workload: WriteWorkload, machine: Machine) => `${workload.name} at ${machine.name}`;

/** Runs all workloads, and records what they see. */
export class Clients {
  readonly #system: System;
  readonly #loops: Promise<void>[] = [];
  readonly #failing = new Set<string>();
  #isStopped = false;
  #sent = 0;

  constructor(system: System) {
    this.#system = system;
  }

  /** The names of the clients that write now. */
  get writers(): string[] {
    return this.#system.members.flatMap((machine) => writeWorkloads.map((workload) => clientOf(workload, machine)));
  }

  get all(): string[] {
    return [...this.writers, ...backgroundWorkloads.map(({ name }) => name)];
  }

  start(): void {
    const { machines } = this.#system.bed;

    for (const workload of backgroundWorkloads) this.#loops.push(this.#repeat(0, () => this.#probe(workload)));

    for (const [index, machine] of machines.entries()) {
      const delayMs = (attemptEveryMs * index) / machines.length;

      for (const workload of writeWorkloads)
        this.#loops.push(this.#repeat(delayMs, () => this.#write(workload, machine)));
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;

    await Promise.all(this.#loops);
  }

  async #repeat(delayMs: number, attempt: () => Promise<void>): Promise<void> {
    await pause(delayMs);

    while (!this.#isStopped) await Promise.all([attempt(), pause(attemptEveryMs)]);
  }

  async #write(workload: WriteWorkload, ingress: Machine): Promise<void> {
    const { members, hub, bed, history } = this.#system;
    if (!members.includes(ingress)) return;

    this.#sent++;
    const name = `${workload.name}-${this.#sent}`;

    await this.#record(workload.name, clientOf(workload, ingress), async (startMs) => {
      const address = await hub.requestApp<string>(ingress, workload.path, name, workload.app);
      const machine = bed.machines.find((one) => one.address === address)?.name;

      history.writes.push({ workload: workload.name, name, machine, startMs, endMs: performance.now() });
    });
  }

  #probe({ name, ageMsMax, lastResultMs }: BackgroundWorkload): Promise<void> {
    return this.#record(name, name, async (startMs) => {
      const ageMs = startMs - Math.max(this.#system.liveMs, lastResultMs(this.#system));
      if (ageMs > ageMsMax) throw new Error(`no result for ${Math.round(ageMs / 1_000)} s`);
    });
  }

  async #record(workload: string, client: string, attempt: (startMs: number) => Promise<void>): Promise<void> {
    const { attempts } = this.#system.history;
    const startMs = performance.now();

    try {
      await attempt(startMs);

      attempts.push({ workload, client, startMs, endMs: performance.now() });
      if (this.#failing.delete(client)) tell('client', `${client} works`);
    } catch (thrown) {
      const error = (thrown as Error).message;

      attempts.push({ workload, client, startMs, endMs: performance.now(), error });
      if (!this.#failing.has(client)) tell('client', `${client} fails: ${error}`);
      this.#failing.add(client);
    }
  }
}
