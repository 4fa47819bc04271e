import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import { outcomeOf } from '../e2e/processes.ts';

export const commandMsMax = 400_000;

/** Runs command lines in a network namespace. The host has the name of the home folder. */
export class Terminal {
  readonly home: string;
  readonly namespace: string;

  constructor(namespace: string, home: string) {
    this.namespace = namespace;
    this.home = home;

    mkdirSync(home, { recursive: true });
  }

  /** Returns the standard output of a command. Throws if it fails. */
  async run(line: string, limitMs = commandMsMax): Promise<string> {
    const { code, out, errors } = await outcomeOf('ip', this.#words(line), { ...this.#options, timeout: limitMs });
    if (code !== 0) throw new Error(`On ${basename(this.home)}, ${line} ended with ${code}: ${out}${errors}`);

    return out;
  }

  /** Starts a command, which ends with this process at the latest. */
  spawn(line: string): ChildProcessWithoutNullStreams {
    return spawn('ip', this.#words(`setpriv --pdeathsig KILL ${line}`), this.#options);
  }

  #words(line: string): string[] {
    const script = `hostname ${basename(this.home)} && exec ${line}`;

    return ['netns', 'exec', this.namespace, 'unshare', '--uts', 'sh', '-c', script];
  }

  get #options(): { cwd: string; env: NodeJS.ProcessEnv } {
    const path = `${this.home}/global/bin:${this.home}/bin:${process.env['PATH']}`;

    return { cwd: this.home, env: { HOME: this.home, PATH: path } };
  }
}
