import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Outcome, outcomeOf, run, until } from './processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
/** Whole systems start at once in some tests. */
const readyMsMax = 40_000;

interface Running {
  readonly child: ChildProcess;
  said: string;
}

/** Peers of a system with TLS, started by the command line as an operator does. */
export class SecuredPeers {
  readonly folder = mkdtempSync(join(tmpdir(), 'selfman-e2e-'));
  /** The port at which peers hear each other; those for Redis and HTTP follow. */
  readonly port = 20_000 + 10 * (process.pid % 1_000);
  readonly #running = new Map<string, Running>();
  readonly #command: (name: string, words: readonly string[]) => readonly [string, readonly string[]];

  /** `command` may run the program of a peer in another way, for example on a machine of its own. */
  constructor(command = (_name: string, words: readonly string[]) => [process.execPath, words] as const) {
    this.#command = command;
  }

  /** The options of a peer with an address of its own: 127.0.0.1, 127.0.0.2 and so on. */
  at(machine: number): string[] {
    const host = `127.0.0.${machine}`;
    const { port } = this;
    return ['--listen', `${host}:${port}`, '--redis', `${host}:${port + 1}`, '--http', `${host}:${port + 2}`];
  }

  /** Runs a command that goes on, and waits until its peer is ready. */
  async begin(name: string, ...words: string[]): Promise<void> {
    const running = this.spawn(name, ...words);
    await until(
      `${name} is ready`,
      async () => {
        if (running.child.exitCode !== null) throw new Error(running.said);
        return /is ready: /.test(running.said) || undefined;
      },
      readyMsMax,
    );
  }

  spawn(name: string, ...words: string[]): Running {
    const [command, all] = this.#command(name, [program, ...words]);
    const child = spawn(command, all, { cwd: this.#folderOf(name) });
    const running = { child, said: '' };
    this.#running.set(name, running);
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (running.said += chunk));
    return running;
  }

  /** All that a peer has printed since its last start. */
  said(name: string): string {
    return this.#running.get(name)?.said ?? '';
  }

  processOf(name: string): number {
    return this.#running.get(name)!.child.pid!;
  }

  async end(name: string, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    const { child } = this.#running.get(name)!;
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await new Promise((resolve) => child.once('exit', resolve));
  }

  /** Returns the output of a command run on a peer's machine. Commands find the peers in the folder. */
  async selfman(name: string, ...words: string[]): Promise<string> {
    const [command, all] = this.#command(name, [program, ...words]);
    return run(command, all, undefined, this.#folderOf(name));
  }

  /** Runs a command on the machine of a peer, whatever its exit code is. */
  outcome(name: string, words: readonly string[], input = ''): Promise<Outcome> {
    const [command, all] = this.#command(name, [program, ...words]);
    return outcomeOf(command, all, { cwd: this.#folderOf(name), input });
  }

  /** The exit code of a peer, after it has ended by itself. */
  exitOf(name: string): Promise<number> {
    return until(`the end of ${name}`, async () => this.#running.get(name)!.child.exitCode ?? undefined);
  }

  /** The line that one more machine needs, without `selfman join`. */
  async invite(name: string): Promise<string> {
    return (await this.selfman(name, 'invite')).trim().split(' ').at(-1)!;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.end(name)));
    rmSync(this.folder, { recursive: true, force: true });
  }

  #folderOf(name: string): string {
    const folder = join(this.folder, name);
    mkdirSync(folder, { recursive: true });
    return folder;
  }
}
