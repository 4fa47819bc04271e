import type { Protection } from '../../../management/autopilot/index.ts';
import type { Admission } from './admission.ts';

interface WaitingClient {
  readonly user: string;
  /**
   * Continues with the waiting commands: sends those that are admitted, and refuses those that have waited too long.
   */
  proceed(): void;
}

/**
 * Admits commands to the store or lets them wait. Users take turns, and so do the clients of each, one command each. So
 * neither a client that sends much nor a user with many clients blocks one that sends little.
 */
export class AdmissionQueue {
  readonly #admission: Admission;
  readonly #protection: Protection | undefined;
  /** The waiting clients by user, in round-robin order. */
  readonly #waiting = new Map<string, Set<WaitingClient>>();
  readonly #groups = new Map<WaitingClient, string>();
  #turn: WaitingClient | undefined;

  constructor(admission: Admission, protection?: Protection) {
    this.#admission = admission;
    this.#protection = protection;
  }

  get waiting(): number {
    return this.#groups.size;
  }

  /** Whether a command of this client may go to the store now. If not, `proceed` is called when it may. */
  admits(waitingClient: WaitingClient, nowMs: number): boolean {
    const isFree = this.#groups.size === 0 && this.#admission.hasRoom;
    if (isFree || this.#turn === waitingClient) {
      this.#turn = undefined;
      return true;
    }

    if (this.#groups.size === 0) this.#admission.begins(nowMs);
    this.#add(waitingClient);
    return false;
  }

  #add(client: WaitingClient): void {
    if (this.#groups.has(client)) return;
    const group = this.#protection?.mayAct('turns') === false ? '' : client.user;
    this.#groups.set(client, group);
    const others = this.#waiting.get(group);
    if (others === undefined) this.#waiting.set(group, new Set([client]));
    else others.add(client);
  }

  /** Admits as many commands as there is capacity for. */
  admitNext(): void {
    while (this.#admission.hasRoom) {
      const next = this.#next();
      if (next === undefined) return;
      this.#protection?.admit(next.user);
      this.#turn = next;
      next.proceed();
      this.#turn = undefined;
    }
  }

  /** Takes the first client of the first user, and moves that user to the end. */
  #next(): WaitingClient | undefined {
    const [first] = this.#waiting;
    if (first === undefined) return undefined;

    const [group, clients] = first;
    const [next] = clients;
    this.forget(next!);
    if (this.#waiting.delete(group)) this.#waiting.set(group, clients);
    return next;
  }

  /** Makes all waiting clients check whether their commands have waited too long. */
  expire(): void {
    for (const waitingClient of [...this.#groups.keys()]) waitingClient.proceed();
    this.admitNext();
  }

  forget(waitingClient: WaitingClient): void {
    const group = this.#groups.get(waitingClient);
    if (group === undefined) return;
    this.#groups.delete(waitingClient);
    const clients = this.#waiting.get(group)!;
    clients.delete(waitingClient);
    if (clients.size === 0) this.#waiting.delete(group);
  }
}
