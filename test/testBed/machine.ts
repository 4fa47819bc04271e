import type { ChildProcess } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import type { DataReport, StatusReport } from '../../src/management/httpApi/index.ts';
import { until } from '../e2e/processes.ts';
import { readme } from './checkout.ts';
import { killProcessesIn } from './namespaceProcesses.ts';
import { configure } from './namespaceShell.ts';
import type { Site } from './network.ts';
import type { Tarball } from './tarball.ts';
import { Terminal } from './terminal.ts';
import type { WallClock } from './wallClock.ts';

const waitMsMax = 90_000;
/** Without the name, because the first peer of a system is `a` on any machine. */
const readyText = 'is ready: peers';

/** A machine with one peer of the same name. On every machine the data folder is `./a`, as in the README. */
export class Machine extends Terminal {
  readonly name: string;
  readonly address: string;
  /** A terminal from which clients reach this machine. */
  readonly clients: Terminal;
  /** The output of all runs of the peer. */
  log = '';
  /** When the peer last became ready; Infinity while it is down. */
  readyAtMs = Number.POSITIVE_INFINITY;
  /** With it a test can step the clock of the peer, from its next start on. */
  clock: WallClock | undefined;
  /** Further variables for the next start of the peer. */
  variables: Readonly<Record<string, string>> = {};
  /** A program that runs the peer's command line, from its next start on. */
  wrapper: string | undefined;
  ingressPorts: readonly number[] = [80];
  #peer: ChildProcess | undefined;

  constructor(site: Site, folder: string) {
    super(site.namespace, join(folder, site.name));

    this.name = site.name;
    this.address = site.address;
    this.clients = new Terminal(site.clientNamespace, join(folder, 'clients'));
  }

  /** The address as it is written in a URL. */
  get host(): string {
    return isIPv6(this.address) ? `[${this.address}]` : this.address;
  }

  get isPeerRunning(): boolean {
    return this.#peer?.exitCode === null && this.#peer.signalCode === null;
  }

  /** Puts the shared installation on the path. One from `install` takes precedence. */
  link(program: string): void {
    mkdirSync(join(this.home, 'bin'));
    symlinkSync(program, join(this.home, 'bin/selfman'));
  }

  /** Installs a tarball by the line of the README. */
  async install({ path, npmrc }: Tarball): Promise<void> {
    const line = readme('npm install -g');
    cpSync(path, join(this.home, line.split(' ').at(-1)!));
    writeFileSync(join(this.home, '.npmrc'), `${npmrc}prefix=${this.home}/global\n`);

    await this.run(line);
  }

  /** Starts the peer with an ingress, and waits until it is ready. */
  startPeer(line = 'selfman start --data ./a'): Promise<void> {
    const addresses = this.ingressPorts.map((port) => `${isIPv6(this.address) ? '[::]' : '0.0.0.0'}:${port}`);

    return this.runPeer(`${line} --ingress '${addresses.join()}'`);
  }

  /** The same with exactly this line. */
  async runPeer(line: string): Promise<void> {
    const logStart = this.log.length;

    const variables = Object.entries({ ...this.clock?.environment, ...this.variables }).map(
      ([name, value]) => `'${name}=${value}'`,
    );
    const peer = this.spawn(`env SELFMAN_LOG=info ${variables.join(' ')} ${this.wrapper ?? ''} ${line}`);
    for (const stream of [peer.stdout, peer.stderr]) stream.on('data', (chunk) => this.#onOutput(String(chunk)));
    this.#peer = peer;

    const isReady = async () => {
      if (!this.isPeerRunning) throw new Error(`Peer ${this.name} has ended: ${this.log.slice(logStart)}`);

      return this.log.includes(readyText, logStart) || undefined;
    };
    await until(`the start of peer ${this.name}`, isReady, waitMsMax);
  }

  #onOutput(text: string): void {
    this.log += text;

    if (text.includes(readyText)) this.readyAtMs = Date.now();
    if (text.includes('restarts with another version')) this.readyAtMs = Number.POSITIVE_INFINITY;
  }

  /** Starts a new peer with an invitation of a member. */
  async join(member: Machine): Promise<void> {
    const invitation = await member.run(readme('selfman invite'));

    await this.startPeer(`${/selfman join \S+/.exec(invitation)![0]} --name ${this.name} --data ./a`);
  }

  async stopPeer(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.readyAtMs = Number.POSITIVE_INFINITY;
    this.#peer?.kill(signal);

    await until(`the end of peer ${this.name}`, async () => !this.isPeerRunning || undefined, waitMsMax);
  }

  /** One step of a rolling upgrade. */
  async upgrade(tarball: Tarball): Promise<void> {
    await this.stopPeer();
    await this.install(tarball);
    await this.startPeer();
    await this.selfman('status --wait');
  }

  /** Ends all processes, and lets no packet out. Unlike a real power loss, it keeps writes that are not synced. */
  async powerOff(): Promise<void> {
    this.readyAtMs = Number.POSITIVE_INFINITY;

    const rules = `table inet power {
      chain input { type filter hook input priority -1; iifname eth0 drop; }
      chain output { type filter hook output priority -1; oifname eth0 drop; }
    }`;
    configure(this.namespace, [`nft '${rules}'`]);

    await killProcessesIn(this.namespace);
    await this.stopPeer('SIGKILL');
  }

  /** Connects the machine again, and starts its peer. */
  async powerOn(): Promise<void> {
    configure(this.namespace, ['nft delete table inet power']);

    await this.startPeer();
  }

  /** Runs a command at the peer of this machine. */
  selfman(words: string, limitMs = waitMsMax): Promise<string> {
    return this.run(`env SELFMAN_DATA=./a selfman ${words}`, limitMs);
  }

  async status(): Promise<StatusReport> {
    return JSON.parse(await this.selfman('status --json'));
  }

  /** Returns the reports of all databases and kept folders. */
  async data(): Promise<DataReport[]> {
    return JSON.parse(await this.selfman('apps data --json'));
  }

  /** Sends a client's request to the ingress, as a POST if it has a body. Throws unless it succeeds. */
  request(app: string, path: string, body?: string, limitMs = 10_000): Promise<string> {
    const options = `--silent --show-error --fail-with-body --globoff --max-time ${limitMs / 1_000}`;
    const data = body === undefined ? '' : `--data '${body}'`;

    return this.clients.run(`curl ${options} -H 'Host: ${app}.localhost' ${data} 'http://${this.host}${path}'`);
  }
}
