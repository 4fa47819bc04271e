import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { until } from '../e2e/processes.ts';
import type { Machine } from './machine.ts';
import type { TestBed } from './testBed.ts';

interface Client {
  readonly machine: Machine;
  writes: number;
  lastWriteMs?: number;
  /** The start of its peer during which its last write succeeded. */
  servedByStartMs?: number;
}

/** Two clients at each machine, which write through an application. The machines must not be behind NAT. */
export class Load {
  /** The longest time between two acknowledged writes of one client. */
  longestPauseMs = 0;
  /** The failed requests at peers that neither stopped nor started meanwhile. */
  readonly failures: string[] = [];
  readonly #acknowledged: string[] = [];
  readonly #clients: Client[];
  readonly #process: ChildProcessWithoutNullStreams;

  /** `app`: `chat`, `shop`, or an application that stores the body of `POST /notes`. `isPatient`: clients wait a minute. */
  constructor({ clients, machines }: TestBed, app: string, { isPatient = false } = {}) {
    this.#clients = [...machines, ...machines].map((machine) => ({ machine, writes: 0 }));
    const addresses = this.#clients.map(({ machine }) => machine.address);

    // The copy finds the packages that a test installs for the clients.
    cpSync(join(import.meta.dirname, 'loadClients.mjs'), join(clients.home, 'loadClients.mjs'));

    this.#process = clients.spawn(
      `env ${isPatient ? 'IS_PATIENT=1' : ''} node loadClients.mjs ${app} ${addresses.join(' ')}`,
    );
    this.#process.stderr.pipe(process.stderr);
    createInterface({ input: this.#process.stdout }).on('line', (line) => this.#onOutcome(line));
  }

  /** Waits until each client of a running peer has further acknowledged writes. It sends up to 25 a second. */
  async untilMore(writes = 20): Promise<void> {
    const waits = this.#clients
      .filter(({ machine }) => machine.isPeerRunning)
      .map((client) => {
        const goal = client.writes + writes;

        return until(`writes at peer ${client.machine.name}`, async () => client.writes >= goal || undefined, 120_000);
      });

    await Promise.all(waits);
  }

  /** Ends the clients, and returns all acknowledged writes. */
  async stop(): Promise<string[]> {
    this.#process.stdin.end();
    await once(this.#process, 'close');

    return this.#acknowledged;
  }

  #onOutcome(line: string): void {
    const { number, name, sentAtMs, problem } = JSON.parse(line);
    const client = this.#clients[number]!;
    const nowMs = performance.now();

    if (problem !== undefined) {
      const failure = `${new Date(sentAtMs).toISOString()} at ${client.machine.name}: ${problem}`;
      // The ingress of a peer opens a moment after the peer is ready.
      if (client.servedByStartMs === client.machine.readyAtMs) this.failures.push(failure);
      return;
    }

    this.#acknowledged.push(name);
    this.longestPauseMs = Math.max(this.longestPauseMs, nowMs - (client.lastWriteMs ?? nowMs));

    if (sentAtMs > client.machine.readyAtMs) client.servedByStartMs = client.machine.readyAtMs;
    client.writes++;
    client.lastWriteMs = nowMs;
  }
}
