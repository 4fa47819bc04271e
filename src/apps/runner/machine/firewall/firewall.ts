import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { attempt } from '../../../../foundation/base/index.ts';
import type { LocalPort } from '../../../hosting/index.ts';
import { firewallPollMs, firewallRetryMs } from '../limits.ts';
import { ownUdpPorts, portsOfUsers } from '../ports.ts';
import { localCommands, type PublicSocket, publicCommands } from './localRules.ts';
import type { NetworkPass } from './networkPass.ts';
import { NftShell } from './nftShell.ts';
import { setCommands, tableCommands } from './rules.ts';

/** A table in the kernel. `contents`: the last commands that have filled its sets. */
interface Table {
  readonly name: string;
  readonly shell: NftShell;
  contents?: string;
}

/** The user of a task, and what it may reach on this machine. */
interface Holder {
  readonly uid: number;
  readonly ports: readonly LocalPort[];
}

/**
 * Keeps other machines from the ports of applications, and applications from the other ports of this machine. It knows
 * them by their users, and starts with the first of them.
 */
export class Firewall {
  /** Returns the sockets that are open to all applications. */
  publicSockets = (): readonly PublicSocket[] => [];
  readonly #users = new Set<number>();
  readonly #holders = new Set<Holder>();
  readonly #onChange: () => void;
  #table: Table | undefined;
  #updates = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  /** Why the ports are open; undefined while they are closed, or no user is known. */
  obstacle: string | undefined;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Resolves when a user is confined but for `ports`, or `obstacle` says why it is not. */
  async admit(uid: number, ports: readonly LocalPort[]): Promise<NetworkPass> {
    const holder = { uid, ports };
    this.#users.add(uid);
    this.#holders.add(holder);
    await this.#enqueueUpdate();

    return { end: () => void this.#holders.delete(holder) };
  }

  #enqueueUpdate(): Promise<void> {
    this.#updates = this.#updates.then(() => this.#update());
    return this.#updates;
  }

  async #update(): Promise<void> {
    clearTimeout(this.#timer);
    const before = this.obstacle;

    try {
      this.#table ??= await this.#createTable();
      await this.#fill(this.#table);
      this.obstacle = cookieObstacle();
    } catch (error) {
      this.obstacle = (error as Error).message;
    }

    const pauseMs = this.obstacle === undefined ? firewallPollMs : firewallRetryMs;
    this.#timer = setTimeout(() => void this.#enqueueUpdate(), pauseMs).unref();
    if (this.obstacle !== before) this.#onChange();
  }

  async #createTable(): Promise<Table> {
    // A machine may have several peers, and a saved ruleset may have an earlier table.
    const name = `inet selfman_${randomBytes(4).toString('hex')}`;
    const shell: NftShell = new NftShell(() => this.#onEnd(shell));

    try {
      await shell.run([...tableCommands(name), ...localCommands(name)]);
      return { name, shell };
    } catch (error) {
      shell.close();
      throw error;
    }
  }

  async #fill(table: Table): Promise<void> {
    const commands = [
      ...setCommands(table.name, 'users', [...this.#users]),
      ...setCommands(table.name, 'tcp_ports', portsOfUsers(this.#users, 'tcp')),
      ...setCommands(table.name, 'udp_ports', portsOfUsers(this.#users, 'udp')),
      ...this.#localSets(table.name),
      ...publicCommands(table.name, this.publicSockets()),
    ];
    if (commands.join() === table.contents) return;

    await table.shell.run(commands);
    table.contents = commands.join();
  }

  #localSets(table: string): readonly string[] {
    const holders = [...this.#holders];
    const usersWith = (grant: LocalPort): ReadonlySet<number> =>
      new Set(holders.filter(({ ports }) => ports.includes(grant)).map(({ uid }) => uid));

    const exempt = usersWith('all');
    const granted = holders.flatMap(({ uid, ports }) =>
      ports.filter((port) => typeof port === 'number').map((port) => `${uid} . ${port}`),
    );
    const udp = ownUdpPorts(this.#users).map(({ uid, port }) => `${uid} . ${port}`);

    return [
      ...setCommands(
        table,
        'confined',
        [...this.#users].filter((uid) => !exempt.has(uid)),
      ),
      ...setCommands(table, 'link_local', [...usersWith('link-local')]),
      ...setCommands(table, 'own_tcp', [...new Set(granted)]),
      ...setCommands(table, 'own_udp', [...new Set([...granted, ...udp])]),
    ];
  }

  #onEnd(shell: NftShell): void {
    if (this.#table?.shell !== shell) return;

    const hasWorked = this.#table.contents !== undefined;
    this.#table = undefined;
    if (hasWorked) void this.#enqueueUpdate();
  }
}

/** With this setting no reply to a SYN has a user, so a new port is open until it is listed. */
function cookieObstacle(): string | undefined {
  const setting = attempt(() => readFileSync('/proc/sys/net/ipv4/tcp_syncookies', 'utf8'));

  return Number(setting) === 2 ? 'net.ipv4.tcp_syncookies is 2, and must be 1' : undefined;
}
