import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { HealthReport } from '../../src/management/httpApi/index.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bundledProgram } from '../fixtures/testBed/bundledProgram.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Laptop } from '../fixtures/testBed/laptop.ts';
import type { Load } from '../fixtures/testBed/load.ts';
import type { Server } from '../fixtures/testBed/server.ts';
import { addMsMax } from '../fixtures/testBed/serversForTest.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

const appFile = `services:
  web: { command: node server.mjs, depends_on: [db, cache], keep: data }
  db: { store: postgres }
  cache: { store: redis }`;

const receiver = `
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

createServer(async (request, response) => {
  appendFileSync('alerts.txt', (await text(request)) + '\\n');
  response.end();
}).listen(9000);`;

/** The alerts that come from sharing one kernel, with its load and its `/proc`. */
const ofSharedKernel = /^\{"id":"(overload|confinement)\/.*\n/gm;

/** A server refuses connections from the stop of its peer until its shutdown has ended. */
const shutdownMsMax = 45_000;

/** Deploys an application with PostgreSQL, Redis keys and a kept folder. */
export async function deployLedger(laptop: Laptop): Promise<void> {
  const program = await bundledProgram(join(import.meta.dirname, 'ledger/server.ts'));
  writeFiles(join(laptop.home, 'ledger'), { 'selfman.yaml': appFile, 'server.mjs': program });

  await laptop.run('selfman deploy ./ledger', addMsMax);
  await laptop.run('selfman status --wait', addMsMax);
}

export async function expectNotesAt(laptop: Laptop, address: string, notes: readonly string[]): Promise<void> {
  const response = await eventually(() =>
    laptop.run(`curl --fail --header 'Host: ledger.localhost' http://${address}/notes`),
  );
  const stored = new Set(JSON.parse(response));

  expect(notes.length).toBeGreaterThan(0);
  expect(notes.filter((note) => !stored.has(note))).toEqual([]);
}

/** Returns the failed requests, apart from the connections that a server has refused while it shut down. */
export function failuresOf({ failures }: Load, server: (name: string) => Server): readonly string[] {
  return failures.filter((failure) => {
    const [, time, name] = /^(\S+) at (\w+):/.exec(failure)!;
    const isAround = (atMs: number): boolean => Math.abs(atMs - Date.parse(time!)) < shutdownMsMax;

    return !/ECONNREFUSED|ECONNRESET|socket hang up/.test(failure) || !server(name!).reboots.some(isAround);
  });
}

/** Starts a receiver of alerts. Returns a function that sets a policy with it, and one that returns its alerts. */
export function startAlerts({ clients, network }: TestBed, laptop: Laptop) {
  const file = join(clients.home, 'alerts.txt');
  writeFiles(clients.home, { 'receiver.mjs': receiver });
  clients.spawn('node receiver.mjs');

  return {
    alerts: (): string => (existsSync(file) ? readFileSync(file, 'utf8').replace(ofSharedKernel, '') : ''),
    setMaintenance(maintenance: object): Promise<string> {
      const policy = { alerts: { webhook: `http://${network.hubAddress}:9000/` }, maintenance };
      writeFiles(laptop.home, { 'policy.yaml': JSON.stringify(policy) });

      return laptop.run('selfman policy set policy.yaml');
    },
  };
}

export async function conditionsAt(laptop: Laptop): Promise<readonly string[]> {
  const { health }: { health: HealthReport } = JSON.parse(await laptop.run('selfman status --json'));

  return health.conditions.map(({ id }) => id);
}

/** Returns the output of a command that must fail. */
export function failureOf(laptop: Laptop, line: string): Promise<string> {
  return laptop.run(line, addMsMax).then(
    (output) => expect.unreachable(`${line} has succeeded: ${output}`),
    (error: Error) => error.message,
  );
}
