import { fork } from 'node:child_process';
import { pause } from '../shared/realSystem.mjs';
import { keyOf } from '../store/works.mjs';

const [keys, elements] = [1_000, 200];
const [probes, probeMs] = [3, 8_000];
const probePerSecond = 300;
const orderMsMax = 60_000;
const returnMs = 600_000;

/**
 * Clients that keep the peers of a real system busy, the same number at each peer, with searches whose cost falls
 * mostly on the key's leader. Load is the CPU time of the processes, as shares of a core.
 */
export class RealLoad {
  #system;
  #generators = new Map();
  #perSecond = 0;
  #skew = 1;

  constructor(system) {
    this.#system = system;
  }

  /**
   * Creates cells with equal numbers of keys. Either all have the same leader, as after splits, or each peer leads the
   * same number.
   */
  async place(cells, isEven) {
    const { peers } = this.#system;
    await this.#run(peers[0], { work: 'fillLists', callers: 16, durationMs: orderMsMax });
    const first = (i) => keyOf(Math.floor((i * keys) / cells));
    for (let i = 1; i < cells; i++) await this.#order(`/split?key=${first(i)}`);
    const leads = new Map(peers.map(({ name }) => [name, 0]));
    const { cells: made } = await this.#system.ask('/status');
    for (const { from, members } of made) {
      const [fewest] = [...members].sort((a, b) => leads.get(a) - leads.get(b));
      const name = isEven ? fewest : peers[0].name;
      leads.set(name, leads.get(name) + 1);
      await this.#order(`/lead?key=${from === '' ? keyOf(0) : from}&peer=${name}`);
    }
  }

  /** Keeps the peers busy for this share of a core on average. With a skew above 1 most accesses go to the first keys. */
  async begin(share, skew) {
    const { peers } = this.#system;
    this.#skew = skew;
    this.#perSecond = probePerSecond / peers.length;
    const idle = await this.#coresDuring(() => pause(probeMs));
    // Commands cost less when there are more of them, so the rate is found in steps.
    for (let i = 0; i < probes; i++) {
      const probe = () => Promise.all(peers.map((peer) => this.#run(peer, this.#job(probeMs))));
      const busy = await this.#coresDuring(probe);
      this.#perSecond = Math.round((this.#perSecond * (share * peers.length - idle)) / (busy - idle));
    }
    for (const peer of peers) this.use(peer);
  }

  /** Connects as many clients to this peer as to each of the others. */
  use(peer) {
    void this.#run(peer, this.#job(24 * 3_600_000)).catch(() => undefined);
  }

  /** Disconnects the clients of a peer that is about to stop. */
  leave(peer) {
    this.#generators.get(peer)?.kill();
  }

  end() {
    for (const generator of this.#generators.values()) generator.kill();
  }

  /** Returns the load of each peer in each of the given minutes. */
  async observe(minutes) {
    const seen = [];
    for (let i = 0; i < minutes; i++) {
      const before = new Map(this.#system.peers.map((peer) => [peer, this.#system.cpuSeconds(peer)]));
      await pause(60_000);
      seen.push(
        new Map([...before].map(([peer, seconds]) => [peer.name, (this.#system.cpuSeconds(peer) - seconds) / 60])),
      );
    }
    return seen;
  }

  #job(durationMs) {
    return { work: 'search', skew: this.#skew, perSecond: this.#perSecond, durationMs };
  }

  async #coresDuring(act) {
    const [before, startedMs] = [this.#cpuSeconds(), performance.now()];
    await act();
    return ((this.#cpuSeconds() - before) * 1_000) / (performance.now() - startedMs);
  }

  #cpuSeconds() {
    return this.#system.peers.reduce((sum, peer) => sum + this.#system.cpuSeconds(peer), 0);
  }

  #run(peer, { work, skew, ...job }) {
    const generator = fork(new URL('../store/generator.mjs', import.meta.url));
    this.#generators.set(peer, generator);
    generator.send({ store: 'selfman', addresses: [peer.redis], work, options: { keys, elements, skew }, ...job });
    return new Promise((resolve, reject) => {
      generator.once('message', (seen) => {
        generator.kill();
        resolve(seen);
      });
      generator.once('exit', () => reject(new Error('the generator ended')));
    });
  }

  #order(path) {
    return this.#system.until(path, async () => (await this.#system.ask(path, 'POST')) !== undefined, orderMsMax);
  }
}

/** Counts how often the cells of a real system change their leaders, and how often a leader comes back soon. */
export class LeaderWatch {
  returns = 0;
  /** For each poll, the highest number of cells that one peer led. */
  highest = [];
  #changes = new Map();
  #leaders = new Map();
  #left = new Map();
  #timer;

  constructor(system) {
    this.#timer = setInterval(async () => this.#poll(await system.cells()), 1_000);
  }

  get changes() {
    return [...this.#changes.values()].reduce((sum, one) => sum + one, 0);
  }

  /** The highest number of leader changes in one cell. */
  get most() {
    return Math.max(0, ...this.#changes.values());
  }

  end() {
    clearInterval(this.#timer);
  }

  #poll(cells) {
    const nowMs = performance.now();
    const leads = (peer) => cells.filter(({ leader }) => leader === peer).length;
    this.highest.push(Math.max(0, ...cells.map(({ leader }) => leads(leader))));
    for (const { cell, leader } of cells) {
      const before = this.#leaders.get(cell);
      if (leader === '' || leader === before) continue;
      this.#leaders.set(cell, leader);
      if (before === undefined) continue;
      this.#changes.set(cell, (this.#changes.get(cell) ?? 0) + 1);
      if (nowMs - (this.#left.get(`${cell} ${leader}`) ?? Number.NEGATIVE_INFINITY) < returnMs) this.returns++;
      this.#left.set(`${cell} ${before}`, nowMs);
    }
  }
}
