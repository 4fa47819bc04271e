import { pause } from './cluster.mjs';
import { changes, disks, endings, fullness, links } from './faults.mjs';
import { Gate } from './gate.mjs';

const restMs = [500, 5_000];
/** For this share of the run, one process is never killed: a leak shows only in a long-running process. */
const sparedShare = 2 / 3;

/** Injects concurrent process, link and disk faults and topology changes into a cluster, as determined by the seed. */
export class Nemesis {
  /** How often each fault was injected, by name. */
  counts = new Map();
  /** The violations found, as sentences. */
  violations = [];
  #cluster;
  #random;
  #claimed = new Set();
  #gate = new Gate();
  #isOver = false;
  #only;

  constructor(cluster, random, only) {
    this.#cluster = cluster;
    this.#random = random;
    this.#only = only;
  }

  /** Resolves when all injected faults have been undone. */
  async run(ms) {
    const isCuttable = this.#cluster.hindrance === undefined;
    [this.#cluster.spared] = this.#cluster.peers;
    const release = setTimeout(() => {
      this.#cluster.spared = undefined;
    }, ms * sparedShare);
    const lanes = [endings, isCuttable ? links : [], [...disks, ...(isCuttable ? [fullness] : [])], changes];
    const running = lanes
      .map((faults) => faults.filter(({ name }) => this.#only === undefined || this.#only.includes(name)))
      .filter((faults) => faults.length > 0)
      .map((faults) => this.#lane(faults));
    await Promise.race([pause(ms), ...running]);
    this.#isOver = true;
    clearTimeout(release);
    await Promise.all(running);
  }

  async #lane(faults) {
    while (!this.#isOver) {
      await pause(this.#random.between(...restMs));
      if (this.#isOver) return;
      const fault = this.#draw(faults);
      try {
        if (fault.isAlone) await this.#gate.alone(() => this.#inflict(fault));
        else await this.#gate.beside(() => this.#inflict(fault));
      } catch (error) {
        this.violations.push(`${fault.name}: ${error.message}`);
        await this.#cluster.keepViews(fault.name);
        this.#isOver = true;
      }
    }
  }

  #draw(faults) {
    let at = this.#random.below(faults.reduce((sum, { weight }) => sum + weight, 0));
    return faults.find(({ weight }) => (at -= weight) < 0);
  }

  async #inflict(fault) {
    const claimed = [];
    const claim = (count) => {
      const free = (fault.ends ? this.#cluster.mortal : this.#cluster.serving).filter(
        (peer) => !this.#claimed.has(peer),
      );
      if (free.length < count) return [];
      const peers = this.#random.shuffle(free).slice(0, count);
      for (const peer of peers) this.#claimed.add(peer);
      claimed.push(...peers);
      return peers;
    };
    try {
      const peers = claim(fault.peers ?? 0);
      if (peers.length < (fault.peers ?? 0)) return;
      console.log(`${stamp()} ${fault.name} ${peers.map(({ name }) => name).join(' ')}`);
      const isDone = await fault.inflict({ cluster: this.#cluster, random: this.#random, peers, claim });
      if (isDone !== false) this.counts.set(fault.name, (this.counts.get(fault.name) ?? 0) + 1);
      console.log(`${stamp()} ${fault.name} is over`);
    } finally {
      for (const peer of claimed) this.#claimed.delete(peer);
    }
  }
}

function stamp() {
  return (performance.now() / 1000).toFixed(1).padStart(7);
}
