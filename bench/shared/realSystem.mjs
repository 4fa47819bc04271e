import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeFlags } from '../../dist/cli/core/nodeFlags.js';
import { freePortsAt } from './freePorts.mjs';

const program = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));
const pollMs = 250;
const answerMsMax = 5_000;
const startMsMax = 60_000;

export const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** Peers of one system, each started by `selfman start` and named as if it had a machine of its own. */
export class RealSystem {
  peers = [];
  #folder = mkdtempSync(join(resolve('.'), 'bench-data-'));
  #options;
  #born = 0;

  constructor(options = []) {
    this.#options = options;
  }

  /** Starts one more peer, which joins the existing ones. */
  async add() {
    const name = String.fromCharCode(0x61 + this.#born++);
    const firstPort = await freePortsAt([0, 1, 2]);
    const at = (place) => `127.0.0.1:${firstPort + place}`;
    const peer = { name, folder: join(this.#folder, name), address: at(0), redis: at(1), http: at(2) };
    this.peers.push(peer);
    await this.start(peer);
    return peer;
  }

  /** Starts a peer, new or known, and waits until it answers. */
  async start(peer) {
    const contacts = this.peers.filter((other) => other !== peer).map(({ address }) => address);
    const join = contacts.length === 0 ? ['--new'] : ['--join', contacts.join(',')];
    const addresses = ['--listen', peer.address, '--redis', peer.redis, '--http', peer.http];
    const words = ['start', '--name', peer.name, '--host', peer.name, '--data', peer.folder, ...addresses, ...join];
    // The child exits with this process, however this one exits.
    const bound = ['--pdeathsig', 'TERM', process.execPath, ...nodeFlags, program, ...words, ...this.#options];
    peer.process = spawn('setpriv', bound, { stdio: ['ignore', 'ignore', 'inherit'] });
    await this.until(`${peer.name} is ready`, () => ask(peer, '/ready').then((response) => response?.ok), startMsMax);
  }

  /** Kills a peer as a power failure does, or stops it with SIGTERM as a restart does. */
  async end(peer, signal = 'SIGKILL') {
    const ended = new Promise((done) => peer.process.once('exit', done));
    peer.process.kill(signal);
    await ended;
  }

  /** Kills a peer and discards its disk. */
  async lose(peer) {
    this.peers = this.peers.filter((other) => other !== peer);
    await this.end(peer);
    rmSync(peer.folder, { recursive: true });
  }

  /** Returns the response of the first peer that answers. */
  async ask(path, method = 'GET') {
    for (const peer of this.peers) {
      const response = await ask(peer, path, method);
      if (response?.ok)
        return response.headers.get('content-type')?.includes('json') ? response.json() : response.text();
    }
    return undefined;
  }

  /** All cells, that of the system's records included; none while no peer answers. */
  async cells() {
    const report = await this.ask('/status');
    return report === undefined ? [] : [...report.cells, report.reservedCell].filter((cell) => cell !== undefined);
  }

  /** Waits, and returns how many seconds that took. */
  async until(what, poll, limitMs) {
    const startedMs = performance.now();
    while (!(await poll())) {
      if (performance.now() - startedMs > limitMs) throw new Error(`${what}: not within ${limitMs / 1_000} s`);
      await pause(pollMs);
    }
    return (performance.now() - startedMs) / 1_000;
  }

  untilCells(what, isWanted, limitMs) {
    const poll = async () => {
      const cells = await this.cells();
      return cells.length > 0 && cells.every((cell) => cell.leader !== '' && isWanted(cell));
    };
    return this.until(what, poll, limitMs);
  }

  /** Seconds of CPU that the process of a peer has used so far. */
  cpuSeconds({ process: { pid } }) {
    const [, , , , , , , , , , , user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
    return (Number(user) + Number(system)) / 100;
  }

  async stop() {
    await Promise.all(this.peers.map((peer) => this.end(peer)));

    // A runner outlives its peer and writes a last log. A retry of `rmSync` would not list the folder again.
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function ask({ http }, path, method) {
  return fetch(`http://${http}${path}`, { method, signal: AbortSignal.timeout(answerMsMax) }).catch(() => undefined);
}
