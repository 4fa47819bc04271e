const pollMs = 5_000;
/** The first minute of a process is warm-up. The lowest of this many samples stands for its memory without garbage. */
const warmMs = 60_000;
const samplesPerWindow = 6;
/**
 * A process leaks if it holds this much more at its end than after warm-up. Its cells, nine at most, may hold 16 MiB of
 * changes each between two checkpoints.
 */
const residentGrowthMax = 1.5;
const residentFreeBytes = 9 * 16 * 1024 * 1024;
const handlesGrowthMax = 30;

/** Samples the memory, handles and disks of all peers while they run. */
export class Gauges {
  #cluster;
  #timer;
  /** The resource usage in each sample, by process. */
  #processes = new Map();

  constructor(cluster) {
    this.#cluster = cluster;
    this.#timer = setInterval(() => this.#sample(), pollMs);
  }

  async stop() {
    this.#sample();
    clearInterval(this.#timer);
  }

  #sample() {
    for (const peer of this.#cluster.peers) {
      const gauge = peer.isServing ? peer.gauge() : undefined;
      if (gauge === undefined) continue;
      const history = this.#processes.get(peer.pid) ?? { name: peer.name, samples: [] };
      this.#processes.set(peer.pid, history);
      history.samples.push({ ageMs: performance.now() - peer.startedMs, ...gauge });
    }
  }

  /** The longest-running processes, each with its usage after warm-up and at its end. */
  get rows() {
    return [...this.#processes.values()]
      .map(({ name, samples }) => {
        const warm = samples.filter(({ ageMs }) => ageMs > warmMs);
        if (warm.length < 2 * samplesPerWindow) return undefined;
        const [early, late] = [warm.slice(0, samplesPerWindow), warm.slice(-samplesPerWindow)].map(least);
        return { name, minutes: samples.at(-1).ageMs / 60_000, early, late };
      })
      .filter((row) => row !== undefined)
      .sort((a, b) => b.minutes - a.minutes);
  }

  judge() {
    return this.rows.flatMap(({ name, minutes, early, late }) => {
      const where = `${name}, which ran for ${minutes.toFixed(1)} minutes,`;
      const residentMax = early.resident * residentGrowthMax + residentFreeBytes;
      return [
        ...(late.resident > residentMax
          ? [`${where} grew from ${early.resident} to ${late.resident} bytes of memory`]
          : []),
        ...(late.handles > early.handles + handlesGrowthMax
          ? [`${where} grew from ${early.handles} to ${late.handles} handles`]
          : []),
      ];
    });
  }
}

function least(samples) {
  const lowest = (name) => Math.min(...samples.map((sample) => sample[name]));
  return { resident: lowest('resident'), handles: lowest('handles'), disk: lowest('disk') };
}
