import { isLoopback } from '../../../foundation/base/index.ts';
import { type Assignment, notOffline } from '../../hosting/index.ts';
import { Firewall } from './firewall/firewall.ts';
import type { PublicSocket } from './firewall/localRules.ts';
import type { NetworkPass } from './firewall/networkPass.ts';
import { OfflineUser } from './firewall/offlineUser.ts';
import { OpenPorts } from './firewall/openPorts.ts';
import type { Launcher } from './isolation/launcher.ts';
import type { ProcessGroup } from './processGroup.ts';
import { registryPorts } from './registryPorts.ts';

type Task = Pick<Assignment, 'app' | 'isolation' | 'localPorts'>;

const noRules: NetworkPass = { end: () => undefined };

/** Confines the network of the processes of applications, and reports the parts of their confinement that are missing. */
export class Confinement {
  readonly #launcher: Launcher;
  readonly #firewall: Firewall;
  readonly #isSecured: boolean;
  readonly #offline = new Map<number, OfflineUser>();
  #isUsed = false;

  constructor(launcher: Launcher, isSecured: boolean, onChange: () => void) {
    this.#launcher = launcher;
    this.#firewall = new Firewall(onChange);
    this.#isSecured = isSecured;
  }

  /** `sockets` returns those of the ingress and the published ports. */
  share(sockets: () => readonly PublicSocket[]): void {
    this.#firewall.publicSockets = sockets;
  }

  /** A predicate about the peer; undefined if it confines its processes, need not, or has run none. */
  get gap(): string | undefined {
    const { rootReason } = this.#launcher;
    if (this.#isUsed && rootReason !== undefined) return `runs applications as root, because ${rootReason}`;

    const { obstacle } = this.#firewall;
    if (this.#isSecured) return obstacle && `cannot close the ports of applications: ${obstacle}`;

    // On loopback a system without TLS is for trying things out, so only a port that is open counts there.
    const reason = process.getuid?.() === 0 ? obstacle : 'it does not run as root';
    const isPublic = this.#firewall.publicSockets().some(({ address }) => !isLoopback(address));
    if (!this.#isUsed || !isPublic || reason === undefined) return undefined;

    return `serves the public without passwords, and cannot keep applications from its administration: ${reason}`;
  }

  /** Whether a task must not reach the peer's port for stores, at which a client without a login is an administrator. */
  closesStorePortTo(task: Task): boolean {
    const isConfined = task.isolation === 'any' && this.#uidOf(task) !== undefined;

    return isConfined && !this.#isSecured && !task.localPorts?.includes('all');
  }

  /** Must precede the first process of a task. It reaches `ports` and its grants until the pass ends. */
  async admit(task: Task, ports: readonly number[]): Promise<NetworkPass> {
    if (task.isolation !== 'any') return noRules;
    this.#isUsed = true;

    const uid = this.#uidOf(task);
    return uid === undefined ? noRules : this.#firewall.admit(uid, [...ports, ...(task.localPorts ?? [])]);
  }

  /** Runs a build or an installation, which also reaches the registries of the peer. */
  async whileBuilding<T>(task: Task, build: () => Promise<T>): Promise<T> {
    const pass = await this.admit(task, registryPorts());

    return build().finally(() => pass.end());
  }

  /** Takes the place of `admit` for a task that is offline. Throws if this machine cannot enforce that. */
  async takeOffline(task: Task, ports: readonly number[]): Promise<NetworkPass> {
    try {
      return await this.#offlineUserOf(task).admit(ports);
    } catch (error) {
      throw new Error(`${notOffline}: ${(error as Error).message}`);
    }
  }

  #offlineUserOf({ app, isolation }: Task): OfflineUser {
    if (isolation !== 'any') throw new Error('it has isolation: none');

    const uid = this.#launcher.offlineUidOf(app);
    if (uid === undefined) throw new Error('its peer needs to run as root, with bubblewrap');

    for (const [other, user] of this.#offline) if (user.isOver) this.#offline.delete(other);
    if (!this.#offline.has(uid)) this.#offline.set(uid, new OfflineUser(uid));

    return this.#offline.get(uid)!;
  }

  /** Returns undefined for a task that is exempt. */
  watchPorts(task: Task, group: ProcessGroup): OpenPorts | undefined {
    if (task.isolation !== 'any') return undefined;
    if (this.#uidOf(task) !== undefined) return new OpenPorts(group, () => this.#firewall.obstacle);

    return new OpenPorts(group, () => this.#launcher.rootReason ?? 'it does not run as root');
  }

  #uidOf(task: Task): number | undefined {
    return this.#launcher.processUidOf(task, this.#launcher.isolation);
  }
}
