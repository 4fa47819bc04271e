import type { LoopAction } from '../../../management/autopilot/index.ts';
import { isRollingOut, releaseOf } from '../app.ts';
import { canRunOn } from '../containers/requirements.ts';
import { dataNameOf } from '../data/dataOrder.ts';
import type { Host, Placement } from '../instance.ts';
import type { PlacedApp } from '../order.ts';
import { runsOnce } from '../placement.ts';
import { keeperOf, type StoredService } from '../service/index.ts';
import { type MemoryLedger, machineOf } from './ledger.ts';
import { forecastMs, movedBytesMin, moveMsMax, pressureMs, restAfterMoveMs, stayMs } from './limits.ts';
import { type MemoryNeed, needOf, serviceOfPlacement } from './need.ts';
import { priorityOf } from './priority.ts';
import { MemoryTrends } from './trends.ts';

/** An instance that is to be replaced by one on another peer. */
export interface Move {
  readonly id: string;
  readonly to: string;
}

export interface ReliefInput {
  readonly nowMs: number;
  readonly apps: readonly PlacedApp[];
  readonly hosts: readonly Host[];
  readonly memory: MemoryLedger;
  /** Returns the time for which every pass has used this key. */
  ageMs(key: string): number;
}

interface Candidate {
  readonly owner: PlacedApp;
  readonly placement: Placement;
  readonly service: StoredService;
  readonly need: MemoryNeed;
  readonly bytes: number;
}

interface OpenMove extends Move {
  readonly app: string;
  readonly service: string;
  readonly need: MemoryNeed;
  readonly machines: readonly string[];
  readonly beganMs: number;
}

/** Moves instances away from machines that run out of memory. A manager that takes over forgets them, which is harmless. */
export class MemoryRelief {
  readonly #trends = new MemoryTrends();
  /** By `APP.SERVICE`. */
  readonly #moves = new Map<string, OpenMove>();
  /** Until when a service or a machine takes part in no further move. */
  readonly #restingServices = new Map<string, number>();
  readonly #restingMachines = new Map<string, number>();

  moveOf(app: string, service: string): Move | undefined {
    return this.#moves.get(dataNameOf(app, service));
  }

  /** Follows the machines and the open moves. */
  observe(input: ReliefInput): void {
    const { nowMs, hosts } = input;
    this.#trends.observe(hosts, nowMs);

    for (const resting of [this.#restingServices, this.#restingMachines])
      for (const [name, untilMs] of resting) if (nowMs >= untilMs) resting.delete(name);

    for (const [name, move] of this.#moves) {
      for (const machine of move.machines) this.#restingMachines.set(machine, nowMs + restAfterMoveMs);
      if (isOver(move, input)) this.#moves.delete(name);
    }
  }

  /** Begins at most one move for each machine under pressure. */
  begin(input: ReliefInput): readonly LoopAction[] {
    const { hosts, memory, ageMs } = input;

    return hosts.flatMap((host) => {
      const account = memory.accountOf(host);
      if (account === undefined || this.#restingMachines.has(machineOf(host))) return [];

      const lackingBytes = account.reserveBytes - this.#forecastOn(host, memory);
      if (lackingBytes <= 0 || ageMs(`pressure ${host.peer}`) < pressureMs) return [];

      return this.#relieve(host, lackingBytes, input) ?? [];
    });
  }

  /** Returns the memory that will be available if its use goes on growing. */
  #forecastOn(host: Host, memory: MemoryLedger): number {
    const { availableBytes, endingBytes } = memory.accountOf(host)!;
    return availableBytes + endingBytes - forecastMs * this.#trends.growthPerMsOn(machineOf(host));
  }

  #relieve(host: Host, lackingBytes: number, input: ReliefInput): LoopAction | undefined {
    for (const candidate of this.#candidatesOn(host, lackingBytes, input)) {
      const target = this.#targetFor(candidate, host, input);
      if (target === undefined) continue;

      const { owner, placement, need, bytes } = candidate;
      const names = { app: owner.app.name, service: placement.service };
      const machines = [host, target].map(machineOf);
      const name = dataNameOf(names.app, names.service);
      this.#moves.set(name, { ...names, id: placement.id, to: target.peer, need, machines, beganMs: input.nowMs });
      this.#restingServices.set(name, input.nowMs + stayMs);
      for (const machine of machines) this.#restingMachines.set(machine, input.nowMs + restAfterMoveMs);

      const { availableBytes, totalBytes } = input.memory.accountOf(host)!;
      const growthPerMinute = 60_000 * this.#trends.growthPerMsOn(machineOf(host));
      const action = { kind: 'relieve', ...names, instance: placement.id, peer: host.peer, to: target.peer } as const;
      return { loop: 'memory', action, evidence: { bytes, availableBytes, totalBytes, growthPerMinute } };
    }

    return undefined;
  }

  /** A move without an outage comes first, then one that is enough, then a low priority, and then a large instance. */
  #candidatesOn(host: Host, lackingBytes: number, { apps, memory }: ReliefInput): readonly Candidate[] {
    const all = apps.flatMap((owner) =>
      owner.placed.instances.flatMap((placement) => {
        const service = serviceOfPlacement(owner, placement);
        const bytes = memory.measuredBytesOf(owner.app.name, placement) ?? 0;
        if (placement.peer !== host.peer || service === undefined || bytes < movedBytesMin) return [];

        return this.#mayMove(owner, service, host)
          ? { owner, placement, service, need: needOf(owner, service), bytes }
          : [];
      }),
    );

    const interrupts = ({ owner: { app }, placement, service }: Candidate): number =>
      Number(runsOnce(app, releaseOf(app, placement.release)!, service));
    return all.sort(
      (a, b) =>
        interrupts(a) - interrupts(b) ||
        Number(a.bytes < lackingBytes) - Number(b.bytes < lackingBytes) ||
        priorityOf(a.owner.app) - priorityOf(b.owner.app) ||
        b.bytes - a.bytes,
    );
  }

  /** Services that share a folder stay together, and a pinned folder stays on its peer. */
  #mayMove({ app }: PlacedApp, service: StoredService, { pinned = [] }: Host): boolean {
    if (isRollingOut(app) || this.#restingServices.has(dataNameOf(app.name, service.name))) return false;
    if (service.keep === undefined) return true;

    const services = releaseOf(app, app.live)?.services ?? [];
    const users = services.filter((one) => one.keep !== undefined && keeperOf(one) === keeperOf(service));
    return users.length === 1 && !pinned.includes(dataNameOf(app.name, keeperOf(service)));
  }

  /** The target must stay clear of pressure by half a reserve, so that it has no reason to move anything back. */
  #targetFor({ owner, service, need }: Candidate, from: Host, { hosts, memory }: ReliefInput): Host | undefined {
    const leftOn = (host: Host): number => this.#forecastOn(host, memory) - need.expectedBytes;
    const hasFolder = ({ cannotMount, folders }: Host): boolean =>
      !cannotMount && folders?.[dataNameOf(owner.app.name, keeperOf(service))] !== undefined;
    const siblingsOn = ({ peer }: Host): number =>
      owner.placed.instances.filter((one) => one.service === service.name && one.peer === peer).length;

    return hosts
      .filter((host) => machineOf(host) !== machineOf(from) && !this.#restingMachines.has(machineOf(host)))
      .filter((host) => !host.isQuarantined && canRunOn(service, host) && memory.canTake(host, need))
      .filter((host) => service.keep === undefined || hasFolder(host))
      .filter((host) => memory.accountOf(host) && leftOn(host) >= 1.5 * memory.accountOf(host)!.reserveBytes)
      .sort((a, b) => siblingsOn(a) - siblingsOn(b) || leftOn(b) - leftOn(a))[0];
  }
}

/** A move also ends when its target can no longer take the instance, which is then placed like any other. */
function isOver(
  { app, service, id, to, need, beganMs }: OpenMove,
  { nowMs, apps, hosts, memory }: ReliefInput,
): boolean {
  const owner = apps.find((one) => one.app.name === app);
  const target = hosts.find(({ peer }) => peer === to);
  if (owner === undefined || target === undefined || target.isLeaving || nowMs - beganMs > moveMsMax) return true;

  const own = owner.placed.instances.filter((one) => one.service === service);
  const successor = own.findLast(({ peer }) => peer === to);
  if (successor === undefined) return !memory.canTake(target, need);

  return own.every((one) => one.id !== id) && memory.measuredBytesOf(app, successor) !== undefined;
}
