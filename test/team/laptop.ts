import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { until } from '../fixtures/peers/processes.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { configure } from '../fixtures/testBed/namespaceShell.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';

/** A client that has nothing but a token, and reaches only the ports 80 and 443. */
export class Laptop {
  readonly #bed: TestBed;
  readonly #selfman: string;

  constructor(bed: TestBed, token: string) {
    this.#bed = bed;
    this.#selfman = `env SELFMAN_TOKEN=${token.trim()} ${join(bed.first.home, 'bin/selfman')}`;
  }

  /** Lets the peers serve commands at 443, and closes their other ports to clients. */
  static async openSystem({ first, machines }: TestBed, morePolicy = ''): Promise<void> {
    writeFiles(first.home, { 'policy.yaml': `commands: public\n${morePolicy}` });
    await first.selfman('policy set policy.yaml');

    const rules =
      'table inet closed { chain input { type filter hook input priority -1; iifname eth0 tcp dport { 6401, 8401 } drop; }; }';
    for (const { namespace } of machines) configure(namespace, [`nft '${rules}'`]);
  }

  static async withToken(bed: TestBed, name: string, apps: string): Promise<Laptop> {
    const laptop = new Laptop(bed, await bed.first.selfman(`token create ${name} --app '${apps}'`));
    await eventually(() => laptop.selfman('apps'));

    return laptop;
  }

  selfman(words: string): Promise<string> {
    return this.#bed.clients.run(`${this.#selfman} ${words}`);
  }

  spawn(words: string): ChildProcess {
    return this.#bed.clients.spawn(`${this.#selfman} ${words}`);
  }

  /** Starts `proxy`, and returns it with the URL that it prints. */
  async proxy(words: string): Promise<{ readonly child: ChildProcess; readonly url: string }> {
    const child = this.spawn(`proxy ${words}`);
    let output = '';
    for (const stream of [child.stdout!, child.stderr!]) stream.on('data', (chunk) => (output += chunk));

    const url = await until(`the proxy to ${words}`, async () => {
      if (child.exitCode !== null) throw new Error(output);
      return /^\w+:\/\/.*\n/m.exec(output)?.[0].trim();
    });
    return { child, url };
  }

  /** Runs a command in a window of tmux, which then shows its exit code. */
  async openWindow(words: string): Promise<Window> {
    const window = new Window(this.#bed);
    const line = `${this.#selfman} ${words}; echo "exit code $?"; exec sleep 600`;
    await window.tmux(`new-session -d -x 100 -y 30 ${shellWord(line)} > /dev/null 2>&1`);

    return window;
  }
}

let windows = 0;

export class Window {
  readonly #bed: TestBed;
  readonly #socket = `tmux-${++windows}`;

  constructor(bed: TestBed) {
    this.#bed = bed;
  }

  tmux(words: string): Promise<string> {
    return this.#bed.clients.run(`tmux -S ${this.#socket} ${words}`);
  }

  async type(line: string): Promise<void> {
    await this.tmux(`send-keys ${shellWord(line)} Enter`);
  }

  async shows(pattern: RegExp): Promise<void> {
    await eventually(async () => expect(await this.tmux('capture-pane -p')).toMatch(pattern));
  }
}
