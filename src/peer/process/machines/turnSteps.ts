import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { attempt, must } from '../../../foundation/base/index.ts';
import type {
  MaintenanceReport,
  MaintenanceRequest,
  MaintenanceTurn,
  ServerReport,
} from '../../../management/httpApi/index.ts';
import {
  absenceIn,
  afterTest,
  downtimeAdvice,
  obstaclesTo,
  type Preparation,
  requestFor,
  type TurnStep,
  troubledServices,
  withFailedRequest,
  withFailedTurn,
  withNewTurn,
  withoutTurn,
  withoutWaiting,
  withTurn,
  withWaitingObstacle,
} from '../../maintenance/index.ts';
import { type MachineJob, runScript } from '../../server/index.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { Drain, DrainOutcome } from '../maintenance/index.ts';
import { observeSystem, ownProblems, type SystemAccess } from '../maintenance/index.ts';
import { drainReportMs, refusalMs, refusedDrainsMax, setbackMs, shutdownMsMax, windowSearchMs } from './limits.ts';
import { testWork } from './machineCheck.ts';
import type { ServerWatch } from './serverWatch.ts';
import { lackIn, type TurnAdmin } from './turnAdmin.ts';

export interface TurnParts {
  readonly name: string;
  readonly peer: SystemAccess;
  readonly admin: TurnAdmin;
  readonly drain: Drain;
  readonly watch: ServerWatch;
  readonly job: MachineJob;
  /** Aborts when the peer stops. */
  readonly stopped: AbortSignal;
  /** Called when a turn of this machine has succeeded. */
  onUpdated(reason: string): void;
}

/** It changes with each boot of the machine. */
export const bootId = attempt(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()) ?? 'unknown';

/** A value that holds for a while, and only as long as the same request is open, or none. */
interface Expiring<T> {
  readonly value: T;
  readonly untilMs: number;
  readonly requestId: string | undefined;
}

/** Carries out the steps of this machine. Each can be repeated after a crash. */
export class TurnSteps {
  /** Whether it has drained this peer. */
  isDrained = false;
  readonly #parts: TurnParts;
  #preparation: Expiring<Preparation> | undefined;
  #setback: Expiring<string> | undefined;
  #request: MaintenanceRequest | undefined;
  #refusedDrains = 0;

  constructor(parts: TurnParts) {
    this.#parts = parts;
  }

  get preparation(): Preparation {
    return this.#valueOf(this.#preparation) ?? { kind: 'due' };
  }

  get setback(): string | undefined {
    return this.#valueOf(this.#setback);
  }

  /** Undoes the drain, and a new Node, when its turn no longer needs them. */
  async follow(record: MaintenanceReport, id: string): Promise<void> {
    const { turn } = record;
    this.#request = requestFor(record, this.#parts.name);

    const needsDrain = turn?.peerId === id && turn.phase !== 'recovering' && turn.phase !== 'failed';
    if (!needsDrain) await this.#undrain();

    // The verdict lets the job stop this peer, so it follows the record.
    if (turn?.peerId === id && turn.phase === 'failed' && turn.node !== undefined) this.#parts.job.decide('take back');
  }

  async take(step: TurnStep, { turn: found }: MaintenanceReport, id: string): Promise<unknown> {
    const { admin, job } = this.#parts;
    const turn = (): MaintenanceTurn => must(found, 'this step follows from a turn');

    switch (step.kind) {
      case 'wait':
        return this.#wait(found?.peerId === id ? found : undefined, step.obstacle);
      case 'prepare':
        return this.#prepare();
      case 'report':
        return admin.change((record) => withoutWaiting(record, step.peer, step.leftover));
      case 'giveUp':
        return admin.change((record) => withFailedRequest(record, step.reason));
      case 'begin':
        return this.#begin(step, id);
      case 'drain':
        return this.#drain(turn());
      case 'advance':
        return admin.change((record) => withTurn(record, turn(), { phase: step.phase }));
      case 'install': {
        const started = await (turn().node === undefined ? job.updatePackages(turn().id) : job.replaceNode(turn().id));
        return started.ok || this.fail(turn(), `its job does not start: ${started.error}`);
      }
      case 'test':
        return this.#test(turn());
      case 'reboot':
        return this.#reboot(turn());
      case 'fail':
        return this.fail(turn(), step.reason);
      case 'end':
        return turn().peerId === id && turn().phase === 'recovering'
          ? this.#complete(turn())
          : this.#end(turn(), step.obstacle);
    }
  }

  /** The stop of the peer makes any step fail, and the next start repeats it. */
  async fail(turn: MaintenanceTurn, reason: string): Promise<void> {
    const { admin, stopped } = this.#parts;

    if (!stopped.aborted) await admin.change((record) => withFailedTurn(record, turn, reason));
  }

  holdBack(reason: string, ms: number): void {
    this.#setback = this.#expiring(reason, ms);
  }

  async #wait(own: MaintenanceTurn | undefined, obstacle: string | undefined): Promise<void> {
    const { admin, name, watch } = this.#parts;
    if (obstacle !== undefined) watch.noteObstacle(obstacle);

    const isHeldUp = obstacle !== undefined && (own?.phase === 'installing' || own?.phase === 'rebooting');
    if (isHeldUp) await this.#undrain();
    if (own !== undefined && own.obstacle !== obstacle)
      await admin.change((record) => withTurn(record, own, { obstacle }));
    if (own === undefined && this.#request !== undefined)
      await admin.change((record) => withWaitingObstacle(record, name, obstacle));
  }

  async #prepare(): Promise<void> {
    const preparation = await this.#parts.watch
      .prepare(this.#request?.node)
      .catch(({ message }: Error) => ({ kind: 'failed', reason: message }) as const);
    if (this.#parts.stopped.aborted) return;

    const isComplete = preparation.kind === 'ready' && preparation.server.checkProblem === undefined;
    this.#preparation = this.#expiring(preparation, isComplete ? windowSearchMs : setbackMs);
  }

  async #begin({ node, allowsDowntime }: TurnStep & { kind: 'begin' }, peerId: string): Promise<void> {
    const { name, peer, admin, watch, stopped } = this.#parts;

    const system = await observeSystem(peer);
    if (!system.ok) return this.holdBack(system.error, refusalMs);

    const obstacles = obstaclesTo(name, system.value);
    const needsDowntime = obstacles.some(({ kind }) => kind === 'lasting');
    const obstacle = obstacles.find(({ kind }) => kind !== 'lasting' || !allowsDowntime);
    const text = obstacle?.kind === 'lasting' ? `${obstacle.text}. ${downtimeAdvice}` : obstacle?.text;
    const refusal = text ?? lackIn(system.value);
    if (refusal !== undefined) return this.holdBack(refusal, refusalMs);

    const results = peer.apps.runner === undefined ? undefined : await testWork(peer, stopped);
    if (results?.ok === false) return this.holdBack(`its self-test does not run: ${results.error}`, refusalMs);

    const problems = [...(await ownProblems(name, peer, system.value)), ...system.value.health.conditions];
    const turn: MaintenanceTurn = {
      id: randomUUID(),
      peer: name,
      peerId,
      phase: 'draining',
      reason: node === undefined ? reasonOf(watch.findings.server) : `Node ${node.version} was to run`,
      node,
      allowsDowntime: needsDowntime,
      passed: results?.value.flatMap(({ kind, outcome }) => (outcome === 'passed' ? kind : [])) ?? [],
      knownProblems: [...problems.map(({ id }) => id), ...troubledServices(system.value)],
    };

    const taken = await admin.change((record) => withNewTurn(record, turn), { begins: true });
    if (!taken.ok) this.holdBack(taken.error, refusalMs);
  }

  async #drain(turn: MaintenanceTurn): Promise<boolean> {
    const outcome = await this.#reportedDrain(turn);
    this.isDrained = true;
    this.#refusedDrains = outcome.kind === 'drained' ? 0 : this.#refusedDrains + 1;
    if (outcome.kind === 'drained') return true;

    await this.#undrain();
    if (outcome.kind === 'refused' && this.#refusedDrains < refusedDrainsMax) this.holdBack(outcome.reason, refusalMs);
    else await this.#postpone(`it cannot be drained: ${outcome.reason}`);
    return false;
  }

  /** Notes in the turn what a long drain waits for. */
  async #reportedDrain(turn: MaintenanceTurn): Promise<DrainOutcome> {
    const { drain, admin } = this.#parts;
    const running = drain.run(turn.allowsDowntime ? ['lasting'] : []);

    for (;;) {
      const outcome = await withTimeLimit(running, drainReportMs);
      if (outcome !== undefined) return outcome;

      await admin.change((record) => withTurn(record, turn, { obstacle: drain.progress }));
    }
  }

  /** Each attempt disturbs applications, so the loop waits long, and the round of an operator ends. */
  async #postpone(reason: string): Promise<void> {
    const { admin, name, stopped } = this.#parts;
    if (stopped.aborted) return;

    if (this.#request !== undefined) await admin.change((record) => withFailedRequest(record, `${name}: ${reason}`));
    this.#request = undefined;
    this.holdBack(reason, setbackMs);
  }

  async #undrain(): Promise<void> {
    if (this.isDrained) await this.#parts.drain.undo();
    this.isDrained = false;
  }

  async #test(turn: MaintenanceTurn): Promise<void> {
    const { peer, admin, watch, stopped } = this.#parts;
    this.#preparation = undefined;

    const results = peer.apps.runner === undefined ? undefined : await testWork(peer, stopped);
    if (results?.ok === false) return this.#wait(turn, `its self-test does not run: ${results.error}`);

    const tested = { results: results?.value ?? [], server: await watch.inspect(), bootId };
    if (!stopped.aborted) await admin.change((record) => afterTest(record, turn, tested));
  }

  async #reboot(turn: MaintenanceTurn): Promise<void> {
    if (!(await this.#drain(turn))) return;

    // After a restart of the peer that was a whole drain, during which a machine may have failed.
    const absence = absenceIn((await this.#parts.peer.status.get()).peers);
    if (absence !== undefined) return this.holdBack(absence, refusalMs);

    const begun = await runScript('systemctl reboot');
    if (!begun.ok) return this.#postpone(`it cannot reboot: ${begun.error}`);

    // No other step may follow while systemd stops the units.
    await pause(shutdownMsMax, undefined, { signal: this.#parts.stopped, ref: false });
    await this.fail(turn, `it has not stopped within ${shutdownMsMax / 60_000} minutes of systemctl reboot`);
  }

  async #complete(turn: MaintenanceTurn): Promise<void> {
    const { job, onUpdated } = this.#parts;
    if (turn.node !== undefined) job.decide('keep');

    if (await this.#end(turn, undefined)) onUpdated(turn.reason);
  }

  /** Returns whether the end is stored. */
  async #end(turn: MaintenanceTurn, obstacle: string | undefined): Promise<boolean> {
    const { admin, watch } = this.#parts;
    watch.noteObstacle(obstacle);

    // The next machine needs the lock of the drain.
    await this.#undrain();
    return (await admin.change((record) => withoutTurn(record, turn))).ok;
  }

  #expiring<T>(value: T, ms: number): Expiring<T> {
    return { value, untilMs: performance.now() + ms, requestId: this.#request?.id };
  }

  #valueOf<T>(held: Expiring<T> | undefined): T | undefined {
    return held !== undefined && performance.now() < held.untilMs && held.requestId === this.#request?.id
      ? held.value
      : undefined;
  }
}

function reasonOf(server: ServerReport | undefined): string {
  if (server?.updates) return `apt had updates for ${server.updates} of its packages`;

  return server?.rebootReason ?? 'it had updates';
}
