import { type Assignment, notOffline } from '../../hosting/index.ts';
import { Firewall } from './firewall/firewall.ts';
import { type OfflinePass, OfflineUser } from './firewall/offlineUser.ts';
import { OpenPorts } from './firewall/openPorts.ts';
import type { Launcher } from './isolation/launcher.ts';
import type { ProcessGroup } from './processGroup.ts';

type Task = Pick<Assignment, 'app' | 'isolation'>;

/** Closes the ports of the processes of applications, and reports the parts of their confinement that are missing. */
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

  /** A predicate about a root peer; undefined if it confines its processes, or has run none. */
  get gap(): string | undefined {
    const { rootReason } = this.#launcher;
    if (this.#isUsed && rootReason !== undefined) return `runs applications as root, because ${rootReason}`;

    // A system without TLS is for trying things out, so only a port that is open counts there.
    const { obstacle } = this.#firewall;
    return obstacle && this.#isSecured ? `cannot close the ports of applications: ${obstacle}` : undefined;
  }

  /** Must precede the first process of a task. */
  async prepare(task: Task): Promise<void> {
    if (task.isolation !== 'any') return;
    this.#isUsed = true;

    const uid = this.#uidOf(task);
    if (uid !== undefined) await this.#firewall.closePortsOf(uid);
  }

  /** Takes the place of `prepare` for a task that is offline. Throws if this machine cannot enforce that. */
  async takeOffline(task: Task, ports: readonly number[]): Promise<OfflinePass> {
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

  #uidOf({ app }: Task): number | undefined {
    return this.#launcher.processUidOf(app, this.#launcher.isolation);
  }
}
