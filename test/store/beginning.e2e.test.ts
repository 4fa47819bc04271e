import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { StatusReport } from '../../src/management/httpApi/index.ts';
import { run, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

let folder: string;
const machines: Machine[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-begin-'));
});

afterEach(async () => {
  await Promise.all(machines.splice(0).map((machine) => machine.end('SIGKILL')));
  rmSync(folder, { recursive: true, force: true });
});

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as { port: number }).port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/** A machine that always runs the same command line. */
class Machine {
  readonly name: string;
  readonly data: string;
  readonly ports: readonly number[];
  readonly redis: number;
  readonly http: number;
  readonly #words: readonly string[];
  #child: ChildProcess | undefined;
  said = '';

  constructor(name: string, ports: readonly number[], words: readonly string[]) {
    this.name = name;
    this.data = join(folder, name);
    this.ports = ports;
    [, this.redis, this.http] = ports as [number, number, number];
    const [listen, redis, http] = ports.map((port) => `127.0.0.1:${port}`);
    const where = ['--listen', listen!, '--redis', redis!, '--http', http!];
    this.#words = ['start', '--name', name, '--data', this.data, ...where, ...words];
    machines.push(this);
  }

  start(environment: Record<string, string> = {}): void {
    const child = spawn('node', [program, ...this.#words], { env: { ...process.env, ...environment } });
    this.said = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        this.said += chunk;
      });
    }
    this.#child = child;
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    if (this.#child === undefined || this.hasEnded) return;
    const ended = once(this.#child, 'exit');
    this.#child.kill(signal);
    await ended;
  }

  get hasEnded(): boolean {
    return this.#child?.exitCode !== null || this.#child.signalCode !== null;
  }

  loseDisk(): void {
    rmSync(this.data, { recursive: true, force: true });
  }

  async status(): Promise<StatusReport | undefined> {
    const response = await fetch(`http://127.0.0.1:${this.http}/status`).catch(() => undefined);
    return response?.ok ? ((await response.json()) as StatusReport) : undefined;
  }

  redisCall(...words: string[]): Promise<string> {
    return run('redis-cli', ['-p', String(this.redis), ...words]);
  }
}

/** Machines with one command line: `--join` names all of them, `--begin-with` says how many they are. */
async function machinesOf(names: string): Promise<Machine[]> {
  const all = names.split(' ');
  const ports = await freePorts(all.length * 3);
  const own = all.map((_, i) => ports.slice(i * 3, i * 3 + 3));
  const list = own.map(([listen]) => `127.0.0.1:${listen}`).join(',');
  const words = ['--join', list, '--begin-with', String(all.length), '--member-dead-ms', '2000'];
  return all.map((name, i) => new Machine(name, own[i]!, words));
}

async function untilWhole(of: readonly Machine[]): Promise<string> {
  return until('one system of all machines', async () => {
    const reports = await Promise.all(of.map((machine) => machine.status()));
    const [first] = reports;
    const isOne = reports.every((report) => report?.systemId === first?.systemId && report?.cells.length === 1);
    const cell = first?.cells[0];
    const isWhole = isOne && cell?.leader !== '' && cell?.survivesFailuresNow === 1 && cell.repairs.length === 0;
    return isWhole ? first!.systemId : undefined;
  });
}

test('three machines with one command line begin one system; the first loses its disk, starts in the same way and joins', async () => {
  const [a, b, c] = (await machinesOf('a b c')) as [Machine, Machine, Machine];
  c.start();
  a.start();
  await until('a word of who is missing', async () => a.said.includes('Waiting for the peer') || undefined);
  expect((await a.status())?.systemId).toBe('');
  b.start();
  const system = await untilWhole([a, b, c]);
  expect(await c.redisCall('SET', 'kept', 'here')).toBe('OK\n');

  await a.end('SIGKILL');
  a.loseDisk();
  a.start();
  expect(await untilWhole([a, b, c])).toBe(system);
  for (const machine of [a, b, c]) expect(await machine.redisCall('GET', 'kept')).toBe('here\n');
});

test.each(['begin/2', 'begin/3', 'begin/4'])(
  'the first machine dies at step %s and loses its disk: there is one system',
  async (step) => {
    const all = await machinesOf('a b c');
    const marks = join(folder, 'die-at');
    writeFileSync(marks, step);
    const [a, b, c] = all as [Machine, Machine, Machine];
    a.start({ SELFMAN_DIE_AT: marks });
    b.start();
    c.start();
    await until('the death of the first machine', async () => a.hasEnded || undefined);
    a.loseDisk();
    a.start();
    await untilWhole(all);
    expect(await b.redisCall('SET', 'kept', 'here')).toBe('OK\n');
    expect(await a.redisCall('GET', 'kept')).toBe('here\n');
  },
);

test('without --join an empty peer at an address that a system calls begins nothing; with --new it does, and the others warn', async () => {
  const [a, b, c] = (await machinesOf('a b c')) as [Machine, Machine, Machine];
  for (const machine of [a, b, c]) machine.start();
  await untilWhole([a, b, c]);
  await a.end('SIGKILL');
  const lost = new Machine('a2', a.ports, []);
  lost.start();
  await until('its end', async () => lost.hasEnded || undefined);
  expect(lost.said).toMatch(/has not created a new system, because .* start with --join .* start with --new/);
  const other = new Machine('a3', a.ports, ['--new']);
  other.start();
  await until('its own system', async () => ((await other.status())?.cells.length === 1 ? true : undefined));
  await until(
    'a warning',
    async () => b.said.includes('another system') || c.said.includes('another system') || undefined,
  );
});
