import { type ChildProcess, fork } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { toleranceOfCells, toleranceText } from '../../peer/health/index.ts';
import { fetchFirst } from '../connection/httpClient.ts';
import { dataDefault, localPrograms } from '../connection/localPeers.ts';
import { Exit, ignoreBrokenPipe, ignoreHangUps } from '../core/exit.ts';
import { table } from '../core/format.ts';
import {
  clusterPeersMax,
  httpPortsAbove,
  ingressPortsAbove,
  peerPortsAbove,
  portMax,
  restartPauseMs,
  restartsMax,
  settleMsMax,
  settlePollMs,
  steadyMs,
  stopMsMax,
} from '../core/limits.ts';
import { nodeFlags } from '../core/nodeFlags.ts';
import type { StartReport } from '../launch/launch.ts';

const peersDefault = 3;
/** `npm start` runs in a clone. Anywhere else `npx` would fetch whatever package has this name. */
const ownCommand = process.env['npm_package_name'] === 'selfman' ? 'npx selfman' : 'selfman';

interface ClusterFlags {
  readonly peers?: number;
  readonly seats?: number;
  /** The Redis port of the first peer. */
  readonly port: number;
  readonly data: string;
}

interface Member {
  readonly name: string;
  readonly index: number;
  child: ChildProcess | undefined;
  report: (StartReport & { kind: 'ready' }) | undefined;
  restarts: number;
  readyMs: number;
}

/** Runs several peers, one process each, until it gets a signal. */
export async function cluster(flags: ClusterFlags): Promise<void> {
  const members = plan(flags);
  ignoreBrokenPipe();
  ignoreHangUps((signal) => console.log(`Received ${signal}. The peers continue: SIGTERM stops them.`));

  const run = new ClusterRun(members, flags);
  const stopped = run.stopOnSignal();
  try {
    await run.startAll();
    await run.showTable();
  } catch (thrown) {
    await run.stopAll();
    throw thrown;
  }

  await stopped;
}

/** The peers to run: all existing ones, and new ones up to the number in `--peers`. */
function plan({ peers, port, data }: ClusterFlags): Member[] {
  const existing = existingNames(data);
  const wanted = peers ?? Math.max(peersDefault, existing.length);
  if (wanted < 1 || wanted > clusterPeersMax)
    throw new Exit(2, `Invalid --peers ${wanted}. Use 1 to ${clusterPeersMax}.`);

  const portsMax = portMax - httpPortsAbove - clusterPeersMax;
  if (port < 1 || port > portsMax) throw new Exit(2, `Invalid --port ${port}. Use 1 to ${portsMax}.`);
  if (wanted < existing.length) {
    const where = data === dataDefault ? '' : ` --data ${data}`;
    const surplus = existing.slice(wanted).map((name) => `${ownCommand} leave ${name}${where}`);
    throw new Exit(
      2,
      `${data} has ${existing.length} peers, more than --peers ${wanted}. Start them all, then remove the surplus ones, ` +
        `which moves their data to the others:\n  ${surplus.join('\n  ')}`,
    );
  }

  const left = new Set(
    localPrograms(data)
      .filter((peer) => peer.hasLeft)
      .map((peer) => peer.name),
  );
  const names = [...existing];

  for (let i = 0; names.length < wanted; i++) {
    const name = nameOf(i);
    if (!names.includes(name) && !left.has(name)) names.push(name);
  }

  return names
    .sort()
    .map((name) => ({ name, index: indexOf(name), child: undefined, report: undefined, restarts: 0, readyMs: 0 }));
}

/**
 * Names of peers that have started at least once. A folder whose peer never started, for example because its port was
 * in use, does not count.
 */
function existingNames(data: string): string[] {
  return localPrograms(data)
    .filter((peer) => !peer.hasLeft)
    .map((peer) => basename(peer.folder));
}

function nameOf(index: number): string {
  const letter = String.fromCharCode(97 + (index % 26));
  return index < 26 ? letter : `${letter}${Math.floor(index / 26)}`;
}

function indexOf(name: string): number {
  return name.charCodeAt(0) - 97 + 26 * Number(name.slice(1) || 0);
}

class ClusterRun {
  readonly #members: readonly Member[];
  readonly #data: string;
  readonly #seats: number | undefined;
  readonly #port: number;
  #isStopping = false;

  constructor(members: readonly Member[], { data, seats, port }: ClusterFlags) {
    this.#port = port;
    this.#members = members;
    this.#data = data;
    this.#seats = seats;
  }

  /** Starts the first peer of a new system before the others. Peers of an existing system start in parallel. */
  async startAll(): Promise<void> {
    const known = new Set(existingNames(this.#data));
    const [first, ...others] = this.#members;
    if (known.size > 0) {
      // Existing peers need a contact too: --port may have changed all their addresses.
      const contactOf = (member: Member): Member | undefined =>
        this.#members.find((other) => other !== member && known.has(other.name));
      await Promise.all(this.#members.map((member) => this.#start(member, contactOf(member))));
      return;
    }

    await this.#start(first!, undefined);
    await Promise.all(others.map((member) => this.#start(member, first)));
  }

  async showTable(): Promise<void> {
    const report = await this.#settled();
    if (this.#isStopping) return;

    const rows = this.#members.map(({ name, child, report: ready }) => {
      const state = report?.peers.find((peer) => peer.name === name && peer.status !== 'left')?.status ?? 'unknown';
      const folder = relative('.', join(this.#data, name));
      return [name, String(child?.pid), ready?.redis ?? '', `http://${ready?.http}/`, folder, state];
    });

    console.log(`\n${table(['PEER', 'PROCESS', 'REDIS', 'HTTP', 'DATA', 'STATE'], rows)}`);
    console.log(`\nSurvives now: ${toleranceText(toleranceOfCells(report?.cells ?? []))}.`);

    const port = this.#members[0]?.report?.redis.split(':').at(-1);
    console.log(`Try: ${ownCommand} redis -p ${port} SET hello world      Stop with Ctrl-C.`);
    console.log(
      'This system is for this machine alone. One for several machines, with TLS and passwords, begins with:',
    );
    console.log(`${ownCommand} start --name a --data ./a --listen ${ownAddress()}:7401`);
  }

  /** Resolves once all peers were stopped by a signal. */
  stopOnSignal(): Promise<void> {
    return new Promise((resolve) => {
      for (const signal of ['SIGINT', 'SIGTERM'] as const) {
        process.on(signal, () => {
          if (this.#isStopping) return;
          console.log('\nStopping ...');
          void this.stopAll().then(() => {
            console.log(`All peers have stopped. Their data is in ${this.#data}.`);
            resolve();
          });
        });
      }
    });
  }

  async stopAll(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#members.map(({ child }) => child && stop(child)));
  }

  #start(member: Member, contact: Member | undefined): Promise<void> {
    if (this.#isStopping) return Promise.resolve();
    const child = this.#fork(member, contact);
    member.child = child;
    return new Promise((resolve, reject) => {
      child.on('message', (message) => {
        const report = message as StartReport;
        if (report.kind === 'progress') return console.log(report.text);
        member.report = report;
        member.readyMs = performance.now();
        console.log(`Peer ${member.name} is ready (process ${child.pid}).`);
        resolve();
      });
      child.on('exit', (code) => {
        if (this.#isStopping) resolve();
        else if (member.report === undefined) reject(new Exit(code ?? 1, this.#failedStart(member)));
        else this.#exited(member, code);
      });
    });
  }

  #failedStart({ name }: Member): string {
    return `Peer ${name} could not start. If another program uses its port, choose other ports with --port ${this.#port + 10}.`;
  }

  #addressOf({ index }: Member): string {
    return `127.0.0.1:${this.#port + peerPortsAbove + index}`;
  }

  #fork({ name, index }: Member, contact: Member | undefined): ChildProcess {
    const at = (distance: number): string => `127.0.0.1:${this.#port + distance + index}`;
    const words = ['start', '--name', name, '--data', join(this.#data, name)];
    if (this.#seats !== undefined) words.push('--seats', String(this.#seats));
    words.push(
      '--listen',
      at(peerPortsAbove),
      '--redis',
      at(0),
      '--http',
      at(httpPortsAbove),
      '--ingress',
      at(ingressPortsAbove),
    );

    const joined = contact && (contact.report?.address ?? this.#addressOf(contact));
    if (joined === undefined && existingNames(this.#data).length === 0) words.push('--new');

    // Passed even if it is empty, so that the peer ignores SELFMAN_JOIN, which is meant for another system.
    words.push('--join', joined ?? '');
    // A separate process group: Ctrl-C reaches only this process, which then stops its peers gracefully.
    return fork(fileURLToPath(new URL('../main.js', import.meta.url)), words, {
      execArgv: [...process.execArgv, ...nodeFlags],
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      detached: true,
    });
  }

  /** Handles a peer that stopped by itself. */
  #exited(member: Member, code: number | null): void {
    if (this.#isStopping) return;
    if (localPrograms(this.#data).some(({ name, hasLeft }) => name === member.name && hasLeft)) {
      console.log(`Peer ${member.name} has left the system. You can delete ${join(this.#data, member.name)}.`);
      return;
    }
    this.#startAgain(member, code === null ? 'was killed' : `stopped with code ${code}`);
  }

  /**
   * Restarts a peer after a pause. A failed start counts as a restart: its cause may go away, such as another program
   * on its port.
   */
  #startAgain(member: Member, how: string): void {
    if (this.#isStopping) return;

    if (member.report !== undefined && performance.now() - member.readyMs > steadyMs) member.restarts = 0;
    if (member.restarts >= restartsMax) {
      console.error(`Peer ${member.name} ${how} after ${restartsMax} restarts. It is not restarted again.`);
      return;
    }

    member.restarts++;
    console.log(`Peer ${member.name} ${how}. Restarting it.`);
    setTimeout(() => {
      if (this.#isStopping) return;
      member.report = undefined;
      this.#start(member, undefined).catch(() => this.#startAgain(member, 'could not start'));
    }, restartPauseMs);
  }

  /** The status after the cells have got their members, or after a timeout. */
  async #settled(): Promise<StatusReport | undefined> {
    const url = `http://${this.#members[0]!.report?.http}`;
    const until = performance.now() + settleMsMax;
    while (!this.#isStopping) {
      const report = (await (await fetchFirst([url], '/status'))?.json()) as StatusReport | undefined;
      const alive = report?.peers.filter(({ status }) => status === 'alive').length ?? 0;
      const survives = report?.cells.length ? Math.min(...report.cells.map((one) => one.survivesFailuresNow)) : -1;
      const isWhole =
        alive >= this.#members.length && survives >= Math.min(1, Math.floor((this.#members.length - 1) / 2));
      if (isWhole || performance.now() > until) return report;
      await new Promise((resolve) => setTimeout(resolve, settlePollMs));
    }
    return undefined;
  }
}

/** Stops a process with SIGTERM, and with SIGKILL after a timeout. */
function stop(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    const insist = setTimeout(() => child.kill('SIGKILL'), stopMsMax);
    child.once('exit', () => {
      clearTimeout(insist);
      resolve();
    });
    child.kill('SIGTERM');
  });
}

/** An address at which other machines reach this one. */
function ownAddress(): string {
  const all = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  return all.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? 'ADDRESS';
}
