import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { hindrance, Namespaces } from '../namespaces/network.mjs';
import { Disk } from './disk.mjs';
import { Loopback } from './loopback.mjs';
import { Peer } from './peer.mjs';

/** Maximum number of peers at one time. */
export const hostsMax = 9;
const pollMs = 250;
/** Checkpoints are frequent, so that a run sees many of them, as well as short logs and snapshots. */
const checkpointBytes = 64 * 1024;

export function pause(ms) {
  return new Promise((done) => setTimeout(done, ms));
}

/** The peers of one system, each a process, started as an operator would start them on separate machines. */
export class Cluster {
  folder;
  network;
  /** The reason why links cannot be cut and disks cannot be filled here; undefined if they can. */
  hindrance = hindrance();
  peers = [];
  /** The peer whose process must not be killed now, if there is one. */
  spared;
  #words;
  #environment;
  #born = 0;

  /**
   * `environment` returns extra environment variables for a peer's process, given its folder. Links can be cut only
   * with `isApart`.
   */
  constructor(where, words, { isApart = true, environment = () => ({}) } = {}) {
    mkdirSync(where, { recursive: true });
    this.folder = mkdtempSync(join(resolve(where), 'chaos-'));
    mkdirSync(join(this.folder, 'logs'));
    this.#words = words;
    this.#environment = environment;
    if (!isApart) this.hindrance ??= 'all is to be on one disk and one network';
    const place = process.pid % 200;
    const options = { prefix: `chaos${place}`, nets: [`10.${20 + place}.1`, `10.${20 + place}.2`] };
    this.network = this.hindrance === undefined ? new Namespaces(hostsMax, options) : new Loopback(hostsMax, options);
  }

  /** The peers that are running, not paused, and not told to stop. */
  get serving() {
    return this.peers.filter((peer) => peer.isServing);
  }

  /** The serving peers whose processes may be killed now. */
  get mortal() {
    return this.serving.filter((peer) => peer !== this.spared);
  }

  /** Adds a peer on a free host, with an empty disk. */
  async add() {
    const host = Array.from({ length: hostsMax }, (_, i) => i + 1).find((i) => !this.peers.some((p) => p.host === i));
    const name = `${String.fromCharCode(0x60 + host)}${++this.#born}`;
    const disk = new Disk(join(this.folder, name), this.hindrance === undefined && existsSync('/dev/loop-control'));
    const environment = this.#environment(disk.folder);
    const peer = new Peer({ name, host, disk, network: this.network, logs: join(this.folder, 'logs'), environment });
    this.peers.push(peer);
    await this.start(peer);
    return peer;
  }

  async start(peer) {
    const contacts = this.peers.filter((other) => other !== peer && other.isExpected).map(({ address }) => address);
    await peer.start(contacts, this.#words);
    try {
      await peer.set('//cells/@checkpointBytes', checkpointBytes);
    } catch (error) {
      // Another fault may kill it at this very moment. The value is set again when it is restarted.
      if (peer.isServing) throw error;
    }
  }

  /** Removes a peer that has left. */
  forget(peer) {
    this.peers = this.peers.filter((other) => other !== peer);
  }

  /**
   * Returns the reason why the system is unhealthy in the view of some peer. Undefined if every cell has its members, a
   * leader, and nothing to repair.
   */
  async ailment() {
    const reports = await Promise.all(this.peers.map(async (peer) => [peer.name, await peer.status()]));
    for (const [name, report] of reports) {
      if (report === undefined) return `${name} does not answer`;
      const away = report.peers.find(({ status }) => status !== 'alive' && status !== 'left' && status !== 'dead');
      if (away !== undefined) return `to ${name}, ${away.name} is ${away.status}`;
      for (const cell of report.cells) {
        const what = `${name} sees cell ${cell.cell} (${cell.from} ..) of ${cell.members} led by ${cell.leader || 'nobody'}`;
        // With five peers or more, the autopilot chooses five copies.
        const members = Math.min(cell.replicas, this.peers.length);
        if (cell.members.length !== members || cell.leader === '') return what;
        if (cell.repairs.length > 0) return `${what}: ${cell.repairs.join(', ')}`;
      }
    }
    return undefined;
  }

  /** Returns the peers whose processes exited unexpectedly. */
  unexpectedEnds() {
    return this.peers
      .filter((peer) => peer.isExpected && !peer.isRunning)
      .map((peer) => `${peer.name} ended of itself: ${peer.said.trimEnd().split('\n').at(-1)}`);
  }

  /** Waits until the system is healthy. On timeout, returns the remaining problem. */
  async untilWhole(timeoutMs) {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const ailment = await this.ailment();
      if (ailment === undefined || performance.now() > deadline) return ailment;
      await pause(pollMs);
    }
  }

  /** Saves every peer's current view of the system beside the logs. */
  async keepViews(what) {
    const views = await Promise.all(this.peers.map(async (peer) => [peer.name, await peer.status()]));
    const path = join(this.folder, 'logs', `${what.replaceAll(/\W+/g, '-')}.json`);
    writeFileSync(path, JSON.stringify(Object.fromEntries(views), undefined, 1));
  }

  /** Stops all remaining processes and releases the machine's resources. */
  async stop(isKept) {
    this.network.heal();
    await Promise.all(this.peers.map((peer) => peer.end('SIGKILL')));
    for (const { disk } of this.peers) {
      if (isKept) disk.unmount();
      else disk.remove();
    }
    this.network.remove();
    if (!isKept) rmSync(this.folder, { recursive: true, force: true });
  }
}
