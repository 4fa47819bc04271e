import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Processes, pause, run, until } from '../../test/fixtures/peers/processes.ts';
import { freePortsAt } from './freePorts.mjs';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const pollMs = 250;
const answerMsMax = 5_000;
const waitMsMax = 60_000;

export { pause };

/** The system of the tests, with measurements. Each peer is named as if it had a machine of its own. */
export class RealSystem extends Processes {
  #born = 0;

  constructor(options = []) {
    // /tmp may be in memory, where a sync costs nothing.
    super(options, {}, resolve(process.env.TMPDIR ?? '.', 'bench-data-'));
  }

  static async start(count) {
    const system = new RealSystem();
    for (let i = 0; i < count; i++) await system.add();

    await system.untilWhole(count);
    return system;
  }

  /** Starts one more peer, which joins the existing ones. */
  async add() {
    const name = String.fromCharCode(0x61 + this.#born++);
    const firstPort = await freePortsAt([0, 1, 2]);
    const [address, redis, http] = [0, 1, 2].map((place) => `127.0.0.1:${firstPort + place}`);

    const peer = await this.startPeer(name, { address, redis, http }, ['--host', name]);
    await this.#untilServing(peer);
    return peer;
  }

  /** Starts a known peer again. */
  async start(peer) {
    await peer.start();
    await this.#untilServing(peer);
  }

  #untilServing(peer) {
    peer.process.stderr.on('data', (chunk) => process.stderr.write(chunk));

    return this.until(`${peer.name} is ready`, () => ask(peer, '/ready').then((response) => response?.ok));
  }

  /** Splits cells at these keys. */
  async split(keys) {
    for (const key of keys) await run(process.execPath, [program, 'split', key, '--http', this.peers[0].http]);

    await this.untilWhole();
  }

  /** Returns the leader of the first cell, once all peers agree on it. */
  agreedLeader() {
    return until('one leader', async () => {
      const reports = await Promise.all(this.peers.map((peer) => peer.status()));
      const names = new Set(reports.map((report) => report?.cells[0]?.leader));
      return names.size === 1 ? this.peers.find((peer) => names.has(peer.name)) : undefined;
    });
  }

  /** Kills a peer and discards its disk. */
  async lose(peer) {
    this.peers = this.peers.filter((other) => other !== peer);
    await peer.kill();
    rmSync(peer.data, { recursive: true });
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
  async until(what, poll, limitMs = waitMsMax) {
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
    await Promise.all(this.peers.map((peer) => peer.kill()));
    await super.stop();
  }
}

function ask({ http }, path, method) {
  return fetch(`http://${http}${path}`, { method, signal: AbortSignal.timeout(answerMsMax) }).catch(() => undefined);
}
