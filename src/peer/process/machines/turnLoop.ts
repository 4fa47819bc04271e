import { setTimeout as pause } from 'node:timers/promises';
import { AssertionError, levelFor } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { MaintenanceWindow } from '../../../management/autopilot/document/index.ts';
import { defaultSettings, type LoopControl } from '../../../management/autopilot/index.ts';
import {
  isOpenRequest,
  type MaintenanceReport,
  type MaintenanceTurn,
  type PeerReport,
} from '../../../management/httpApi/index.ts';
import type { MachineState } from '../../health/index.ts';
import { nextTurnStep, type OwnMachine, Steadiness, stallOf } from '../../maintenance/index.ts';
import { busyPollMs, idlePollMs, observeHealth, ownProblems } from '../maintenance/index.ts';
import { refusalMs } from './limits.ts';
import { lackIn } from './turnAdmin.ts';
import { bootId, type TurnParts, TurnSteps } from './turnSteps.ts';

export interface TurnLoopParts extends TurnParts {
  readonly control: LoopControl;
  readonly log: Log;
  readonly hasUnit: boolean;
  /** Otherwise it only follows the turns of the others. */
  readonly canUpdate: boolean;
  /** The time on which the peers agree. */
  nowMs(): number;
}

/** Follows the record of maintenance, and takes the steps of this machine one at a time. */
export class TurnLoop {
  /** As it was last read. It stays while a system of two has no majority. */
  record: MaintenanceReport = {};
  passes = 0;
  readonly #parts: TurnLoopParts;
  readonly #steps: TurnSteps;
  #peers: readonly PeerReport[] = [];
  #health = new Steadiness();
  #window: { readonly text: string; readonly value: MaintenanceWindow } | undefined;
  /** The last step of any machine, and when this peer has seen it. */
  #progress = { state: '', atMs: performance.now() };

  constructor(parts: TurnLoopParts) {
    this.#parts = parts;
    this.#steps = new TurnSteps(parts);
  }

  get current(): MachineState['maintenance'] {
    const { turn } = this.record;
    const isStalled = this.#stalledMs > this.#parts.control.settings.maintenanceTimeoutMs;

    return turn && { turn, stall: isStalled ? stallOf(turn, this.#peers) : undefined };
  }

  /** The form of a later version, or a zone that this Node does not know, gives the default. */
  get window(): MaintenanceWindow {
    const text = this.#parts.control.settings.maintenanceWindow;
    if (this.#window?.text !== text)
      this.#window = {
        text,
        value: MaintenanceWindow.parse(text) ?? MaintenanceWindow.parse(defaultSettings.maintenanceWindow)!,
      };

    return this.#window.value;
  }

  get mayAct(): boolean {
    const { control } = this.#parts;

    return control.settings.maintenanceMode === 'act' && control.mayAct('maintenance');
  }

  /** Resolves after the peer has stopped. */
  async run(): Promise<void> {
    while (!this.#parts.stopped.aborted) {
      await this.#tick().catch((error: Error) => this.#onError(error));

      const isBusy = this.record.turn !== undefined && this.record.turn.phase !== 'failed';
      await pause(isBusy || isOpenRequest(this.record.request) ? busyPollMs : idlePollMs, undefined, { ref: false });
    }
  }

  async #tick(): Promise<void> {
    const { admin, peer, control, stopped, hasUnit } = this.#parts;
    if (hasUnit || this.record.turn !== undefined) control.followPolicy();

    const { self, peers, featureLevel } = await peer.status.get();
    this.#peers = peers;

    const found = await admin.read();
    if (!found.ok) return;

    this.#follow(found.value);
    await this.#steps.follow(found.value, self.id);
    this.passes++;

    const isIdle = found.value.turn === undefined && !isOpenRequest(found.value.request);
    if (isIdle && featureLevel < levelFor.maintenance) return;

    const step = nextTurnStep(found.value, await this.#ownMachine(self.id));
    if (!stopped.aborted) await this.#steps.take(step, found.value, self.id);
  }

  #follow(record: MaintenanceReport): void {
    const { turn, request } = record;
    const state = [turn?.id, turn?.phase, request?.id, request?.waiting.length].join();
    this.record = record;
    if (state === this.#progress.state) return;

    this.#progress = { state, atMs: performance.now() };
    this.#health = new Steadiness();
  }

  async #onError(error: Error): Promise<void> {
    if (error instanceof AssertionError) throw error;

    const { name, log, stopped } = this.#parts;
    if (stopped.aborted) return;

    const { turn } = this.record;
    log.note('warn', 'maintenance', () => `peer ${name} cannot go on: ${error.message}`);
    this.#steps.holdBack(error.message, refusalMs);
    if (turn?.peer === name && turn.phase !== 'draining' && turn.phase !== 'failed')
      await this.#steps.fail(turn, error.message);
  }

  async #ownMachine(id: string): Promise<OwnMachine> {
    const { name, control, job, nowMs } = this.#parts;
    const { preparation, setback, isDrained } = this.#steps;
    const turn = this.record.turn?.peerId === id ? this.record.turn : undefined;

    return {
      name,
      id,
      bootId,
      nodeVersion: process.versions.node,
      preparation,
      setback,
      isDrained,
      peers: this.#peers,
      isDue: this.#parts.canUpdate && this.mayAct && this.window.isOpenAt(nowMs()),
      allowsDowntime: control.settings.maintenanceDowntime === 'allow',
      job: turn?.phase === 'installing' ? await job.stateOf(turn.id) : { kind: 'none' },
      lack: turn?.phase === 'recovering' ? await this.#observeRecovery(turn) : undefined,
      health: this.#health,
      stalledMs: this.#stalledMs,
      timeoutMs: control.settings.maintenanceTimeoutMs,
    };
  }

  /** Notes the problems that this machine did not have before. Returns what its recovery waits for. */
  async #observeRecovery({ knownProblems }: MaintenanceTurn): Promise<string | undefined> {
    const { name, peer } = this.#parts;
    const system = await observeHealth(peer);
    if (!system.ok) return system.error;

    const problem = (await ownProblems(name, peer, system.value)).find(({ id }) => !knownProblems.includes(id))?.text;
    this.#health.observe(problem, performance.now());

    return problem ?? lackIn(system.value);
  }

  get #stalledMs(): number {
    return performance.now() - this.#progress.atMs;
  }
}
