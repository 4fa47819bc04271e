import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readme, root } from './checkout.ts';
import { Machine } from './machine.ts';
import { type Layout, Network } from './network.ts';
import { fetchDependencies, pack, type Tarball, unpack } from './tarball.ts';
import { Terminal } from './terminal.ts';

/** Machines with firewalls, in a network of their own. Several test beds can run at once. */
export class TestBed {
  readonly folder = mkdtempSync(join(tmpdir(), 'selfman-bed-'));
  readonly network: Network;
  readonly machines: readonly Machine[];
  /** The terminal of the clients, which reach all machines that are not behind NAT. */
  readonly clients: Terminal;

  constructor(layout: Layout = {}) {
    // Applications and databases run as other users.
    chmodSync(this.folder, 0o755);

    this.network = new Network(layout);
    this.machines = this.network.sites.map((site) => new Machine(site, this.folder));
    this.clients = new Terminal(this.network.hub, join(this.folder, 'clients'));
  }

  /** The machine that creates the system. */
  get first(): Machine {
    return this.machine('a');
  }

  machine(name: string): Machine {
    const machine = this.machines.find((one) => one.name === name);
    if (machine === undefined) throw new Error(`The test bed has no machine "${name}".`);

    return machine;
  }

  /** Packs this checkout, or one from `builtCommit`, so that machines can install it. */
  async pack(checkout = root): Promise<Tarball> {
    return fetchDependencies(await pack(checkout, this.folder));
  }

  /** Starts a system whose machines share one installation of a checkout. Those after the first `peers` are spare. */
  async startSystem(checkout = root, peers = this.machines.length): Promise<void> {
    await this.linkProgram(checkout);
    await this.#startPeers(peers);
  }

  /** Puts one unpacked copy of the package on the path of all machines. */
  async linkProgram(checkout = root): Promise<void> {
    const path = await pack(checkout, this.folder);
    const program = await unpack(path, checkout, this.folder);

    for (const machine of this.machines) machine.link(program);
  }

  /** Like `startSystem`, but each machine installs the tarball by the line of the README. */
  async installSystem(checkout = root): Promise<void> {
    const tarball = await this.pack(checkout);
    await Promise.all(this.machines.map((machine) => machine.install(tarball)));

    await this.#startPeers(this.machines.length);
  }

  /** Forms a system with TLS by `start`, `invite` and `join`. */
  async #startPeers(peers: number): Promise<void> {
    await this.first.startPeer(readme('selfman start').replace('203.0.113.7', this.first.host));

    for (const machine of this.machines.slice(1, peers)) await machine.join(this.first);

    await this.first.selfman('status --wait');
  }

  async remove(): Promise<void> {
    await this.network.remove();

    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }
}
