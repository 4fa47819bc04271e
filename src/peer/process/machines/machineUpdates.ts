import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ownUnit } from '../../../apps/runner/index.ts';
import { type Result, success } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { LoopControl, type LoopReport } from '../../../management/autopilot/index.ts';
import type { MachineStatus, SelfTestResult } from '../../../management/httpApi/index.ts';
import { type Aging, agreedTime, type MachineState } from '../../health/index.ts';
import { deadlineOf, leftoverOf, textOfTurn } from '../../maintenance/index.ts';
import { MachineJob } from '../../server/index.ts';
import { recordClientOf } from '../core/recordStore.ts';
import type { Drain } from '../maintenance/index.ts';
import { watchMs } from './limits.ts';
import { type MachineAccess, testPaths, testWork } from './machineCheck.ts';
import { hasOwnNode, ServerWatch } from './serverWatch.ts';
import { TurnAdmin } from './turnAdmin.ts';
import { TurnLoop } from './turnLoop.ts';

export interface MachineUpdatesHost {
  readonly name: string;
  readonly data: string;
  readonly log: Log;
  readonly drain: Drain;
}

/** The age of the software below this peer, and its part in the maintenance of the machines. */
export class MachineUpdates {
  readonly admin: TurnAdmin;
  readonly #peer: MachineAccess;
  readonly #host: MachineUpdatesHost;
  readonly #control: LoopControl;
  readonly #watch: ServerWatch;
  readonly #loop: TurnLoop;
  /** MAINT-7: only a peer under a unit of its own name owns its machine. Any other one leaves it alone. */
  readonly #unit: string | undefined;
  readonly #stop = new AbortController();
  #isStarted = false;
  #actions = 0;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #databases: Aging['databases'] = [];

  constructor(peer: MachineAccess, host: MachineUpdatesHost) {
    const { name, data } = host;
    const stopped = this.#stop.signal;
    const nowMs = (): number => this.#nowMs;
    const records = recordClientOf(peer.root.recordBridge);

    this.#peer = peer;
    this.#host = host;
    this.#unit = ownUnit() === `selfman-${name}.service` ? ownUnit() : undefined;
    this.admin = new TurnAdmin(peer);
    this.#control = new LoopControl({ name, records, nowMs: () => performance.now(), wallMs: Date.now });
    this.#watch = new ServerWatch({ path: join(data, 'updates.json'), stopped, nowMs });
    this.#loop = new TurnLoop({
      ...host,
      peer,
      stopped,
      nowMs,
      admin: this.admin,
      control: this.#control,
      watch: this.#watch,
      job: new MachineJob(this.#unit ?? 'selfman.service'),
      hasUnit: this.#unit !== undefined,
      canUpdate: this.#limitation === undefined,
      onUpdated: (reason) => this.#onUpdated(reason),
    });
  }

  get status(): MachineStatus {
    const server = this.#unit === undefined ? undefined : this.#watch.findings.server;

    return { limitation: this.#limitation ?? (this.#isStarted ? undefined : 'is still starting'), hasOwnNode, server };
  }

  get loops(): readonly LoopReport[] {
    if (this.#limitation !== undefined) return [];

    const report = this.#control.reportOf('maintenance', this.#loop.passes, this.#actions);
    const ofMode = { act: '', advise: 'advises', off: 'off' }[this.#control.settings.maintenanceMode];
    return [{ ...report, restraint: report.restraint || ofMode }];
  }

  get state(): Pick<MachineState, 'maintenance' | 'aging'> {
    const { server } = this.status;
    if (server === undefined) return { maintenance: this.#loop.current };

    const isOff = this.#control.settings.maintenanceMode === 'off';
    const aging = {
      nowMs: this.#nowMs,
      server: isOff ? { ...server, securityUpdates: [], rebootReason: undefined } : server,
      overdue: isOff ? undefined : this.#overdue,
      databases: this.#databases,
    };
    return { maintenance: this.#loop.current, aging };
  }

  start(): void {
    this.#isStarted = true;

    void this.#loop.run();
    if (this.#unit !== undefined) void this.#keepWatching();
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Runs the self-test of this machine. */
  async check(left: AbortSignal): Promise<Result<readonly SelfTestResult[], string>> {
    const [work, paths] = await Promise.all([testWork(this.#peer, left), testPaths(this.#peer)]);

    return work.ok ? success([...work.value, paths]) : work;
  }

  get #limitation(): string | undefined {
    if (this.#unit === undefined)
      return 'does not run under the unit of selfman service, so it leaves its machine alone';
    if (process.getuid?.() !== 0) return 'does not run as root, so it cannot update its machine';

    return existsSync('/usr/bin/apt-get') ? undefined : 'runs on a machine without apt';
  }

  get #nowMs(): number {
    return agreedTime(Date.now(), this.#peer.network.peers.clocks);
  }

  /** MAINT-5: returns the obstacle to work that is late. */
  get #overdue(): string | undefined {
    const { server, obstacle } = this.#watch.findings;
    const { record, mayAct } = this.#loop;
    const { name } = this.#host;
    const isLasting = server?.rebootReason !== undefined && server.rebootReason === record.lastingReboots?.[name];
    if (server === undefined || (this.#nowMs < this.#deadlineMs && !isLasting)) return undefined;

    if (this.#limitation !== undefined) return `its peer ${this.#limitation}`;
    if (record.turn?.phase === 'failed') return textOfTurn(record.turn);

    const restraint =
      this.#control.settings.maintenanceMode === 'act'
        ? 'the loop maintenance is held, or loops.protect does not let it act'
        : 'work has been due for a week, and maintenance.mode is not act';
    const waiting = mayAct ? (obstacle ?? 'no window has had room for its turn') : restraint;
    return leftoverOf(record, name, server) ?? waiting;
  }

  async #keepWatching(): Promise<void> {
    const { log } = this.#host;
    const stopped = this.#stop.signal;

    while (!stopped.aborted) {
      await this.#observe().catch(
        ({ message }: Error) => stopped.aborted || log.note('warn', 'maintenance', () => message),
      );
      await pause(watchMs, undefined, { ref: false });
    }
  }

  async #observe(): Promise<void> {
    const { isInformed, settings } = this.#control;
    const { window } = this.#loop;
    await this.#watch.watch(this.#limitation === undefined && isInformed && settings.maintenanceMode !== 'off');

    const acts = settings.maintenanceMode === 'act';
    this.#deadlineMs = deadlineOf(this.#watch.findings.backlog, acts ? (ms) => window.secondEndAfter(ms) : undefined);

    const { apps } = await this.#peer.health.readStored('recent');
    const all = apps?.flatMap(({ services }) => services.flatMap(({ data }) => data ?? []));
    this.#databases =
      all?.flatMap(({ app, service, major }) => (major === undefined ? [] : { name: `${app}.${service}`, major })) ??
      this.#databases;
  }

  #onUpdated(reason: string): void {
    const { name: peer, log } = this.#host;
    this.#actions++;

    log.note('info', 'maintenance', () => `this machine is updated, because ${reason}`);
    this.#control.record({ loop: 'maintenance', action: { kind: 'maintenance', peer, reason }, evidence: {} });
  }
}
