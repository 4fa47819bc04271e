import { randomBytes } from 'node:crypto';
import { firewallPollMs } from '../limits.ts';
import { exclusivePortsOf } from '../ports.ts';
import type { ProcessGroup } from '../processGroup.ts';
import type { NetworkPass } from './networkPass.ts';
import { NftShell } from './nftShell.ts';
import { offlineCommands, setCommands } from './rules.ts';

interface Holder {
  readonly ports: readonly number[];
  readonly groups: ProcessGroup[];
}

/** UPDATE-1: keeps the processes of one user from all but their own ports and those of their services. */
export class OfflineUser {
  readonly #uid: number;
  readonly #table = `inet selfman_offline_${randomBytes(4).toString('hex')}`;
  readonly #shell = new NftShell(() => this.#end());
  readonly #holders = new Set<Holder>();
  readonly #timer = setInterval(() => this.#update().catch(() => undefined), firewallPollMs).unref();
  #updates: Promise<void>;
  isOver = false;

  /** Throws if `nft` is missing. */
  constructor(uid: number) {
    this.#uid = uid;
    this.#updates = this.#shell.run(offlineCommands(this.#table, uid));
  }

  /** Resolves when the rules are in force, and `ports` are open. Rejects if they are not. */
  async admit(ports: readonly number[]): Promise<NetworkPass> {
    const holder: Holder = { ports, groups: [] };
    this.#holders.add(holder);
    await this.#update();

    return {
      bind: (group) => {
        holder.groups.push(group);
        if (this.isOver) void group.kill();
      },
      end: () => void this.#release(holder),
    };
  }

  /** The rules outlast the last process. */
  async #release(holder: Holder): Promise<void> {
    await Promise.all(holder.groups.map((group) => group.kill()));

    this.#holders.delete(holder);
    if (this.#holders.size === 0) this.#end();
  }

  #update(): Promise<void> {
    this.#updates = this.#updates.then(() => {
      const ports = [...this.#holders].flatMap((holder) => holder.ports);
      const all = new Set([...ports, ...exclusivePortsOf(this.#uid)]);

      return this.#shell.run(setCommands(this.#table, 'tcp_ports', [...all]));
    });
    this.#updates.catch(() => this.#end());

    return this.#updates;
  }

  #end(): void {
    this.isOver = true;
    clearInterval(this.#timer);

    const groups = [...this.#holders].flatMap((holder) => holder.groups);
    void Promise.all(groups.map((group) => group.kill())).then(() => this.#shell.close());
  }
}
