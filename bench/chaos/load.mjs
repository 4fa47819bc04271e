import { pause } from './cluster.mjs';
import { Ranges } from './ranges.mjs';
import { Registers } from './registers.mjs';
import { Transfers } from './transfers.mjs';
import { Watchers } from './watchers.mjs';

/** A client's pause between two steps, so that a few cores can run the clients, the peers and the history. */
const thinkMs = 6;

/** All clients: half work on single keys, a quarter moves money, and the others add keys and write watched keys. */
export class Load {
  workloads;
  #isStopping = false;
  #running;
  #cluster;

  constructor(cluster, random, clients) {
    this.#cluster = cluster;
    const [registers, transfers, ranges, watchers] = [
      new Registers(cluster, random),
      new Transfers(cluster, random),
      new Ranges(cluster, random),
      new Watchers(cluster),
    ];
    this.workloads = [registers, transfers, ranges, watchers];
    const eighth = Math.max(1, Math.round(clients / 8));
    const shares = [
      [registers, 4 * eighth],
      [transfers, 2 * eighth],
      [ranges, eighth],
      [watchers, eighth],
    ];
    this.#running = Promise.all(
      shares.flatMap(([workload, count]) =>
        Array.from({ length: count }, (_, index) => this.#live(workload.client(index, count))),
      ),
    );
  }

  async stop() {
    this.#isStopping = true;
    await this.#running;
  }

  /** Reads everything through every peer. */
  async readAll() {
    for (const workload of this.workloads) for (const peer of this.#cluster.peers) await workload.readAll(peer);
  }

  judge() {
    return this.workloads.flatMap((workload) => workload.judge());
  }

  async #live(client) {
    while (!this.#isStopping) {
      await client.step();
      await pause(thinkMs);
    }
    client.close();
  }
}
