import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { attempt } from '../../../../foundation/base/index.ts';
import { firewallPollMs, firewallRetryMs } from '../limits.ts';
import { portsOfUsers } from '../ports.ts';
import { NftShell } from './nftShell.ts';
import { setCommands, tableCommands } from './rules.ts';

/** A table in the kernel. `contents`: the last commands that have filled its sets. */
interface Table {
  readonly name: string;
  readonly shell: NftShell;
  contents?: string;
}

/** Keeps other machines from the ports of applications, by their users. It starts with the first of them. */
export class Firewall {
  readonly #users = new Set<number>();
  readonly #onChange: () => void;
  #table: Table | undefined;
  #updates = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  /** Why the ports are open; undefined while they are closed, or no user is known. */
  obstacle: string | undefined;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Resolves when the ports of a user are closed, or `obstacle` says why they are not. */
  closePortsOf(uid: number): Promise<void> {
    this.#users.add(uid);
    return this.#enqueueUpdate();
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
      await shell.run(tableCommands(name));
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
    ];
    if (commands.join() === table.contents) return;

    await table.shell.run(commands);
    table.contents = commands.join();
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
