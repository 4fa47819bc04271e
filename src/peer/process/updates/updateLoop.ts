import { setTimeout as pause } from 'node:timers/promises';
import { type Notice, nextUpdateStep, withEndedAttempt } from '../../../apps/hosting/index.ts';
import { AssertionError, levelFor, type Result } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { MaintenanceWindow } from '../../../management/autopilot/document/index.ts';
import { hostingLoops, type LoopReport } from '../../../management/autopilot/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { sendNotice } from '../alerts/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { dropPointsOfCopies, titleForCopy } from '../points/index.ts';
import type { MaintenanceTerm, SystemPolicy } from '../records/index.ts';
import { rehearsalNameOf } from '../workflows/index.ts';
import { noticeMsMax, noticeRetryMs, updatePollMs } from './limits.ts';
import type { UpdateAdmin } from './updateAdmin.ts';

export interface UpdateLoopInit {
  readonly root: Root;
  readonly admin: UpdateAdmin;
  readonly manager: Pick<MaintenanceTerm, 'acquire' | 'peer'>;
  readonly policy: Pick<SystemPolicy, 'lastValues'>;
  readonly log: Log;
  /** The time on which the peers agree. */
  nowMs(): number;
}

const { apps, endedWorkflows, points, updates } = systemRecords;
const system = 'the system';

/** On the manager: asks the registries, begins rehearsals and updates in the window, and sends their messages. */
export class UpdateLoop {
  readonly #init: UpdateLoopInit;
  /** By application: when its message has last failed, on the monotonic clock. */
  readonly #failedMs = new Map<string, number>();
  #passes = 0;
  #actions = 0;
  #isOver = false;

  constructor(init: UpdateLoopInit) {
    this.#init = init;
  }

  get report(): LoopReport {
    const { updateMode, updateExceptions, authority } = this.#init.admin.settings;
    const own = updateExceptions === undefined ? updateMode : 'act';
    const restraint = { act: '', advise: 'advises', off: 'off' }[
      own === 'off' || authority.protect === 'act' ? own : 'off'
    ];

    return {
      name: 'updates',
      ...hostingLoops.updates,
      restraint,
      looks: this.#passes,
      actions: this.#actions,
      held: {},
    };
  }

  /** Resolves after `stop`. */
  async run(): Promise<void> {
    for (;;) {
      await pause(updatePollMs, undefined, { ref: false });
      if (this.#isOver) return;

      await this.#pass().catch((error: Error) => {
        if (error instanceof AssertionError) throw error;
        if (!this.#isOver) this.#init.log.note('warn', 'updates', () => error.message);
      });
    }
  }

  stop(): void {
    this.#isOver = true;
  }

  async #pass(): Promise<void> {
    const { root, manager, policy } = this.#init;
    if (policy.lastValues === undefined || (await root.state()).versions.level < levelFor.updates) return;

    const records = await manager.acquire();
    if (records === undefined) return;

    this.#passes++;
    await this.#tidy(records);
    await this.#takeStep();
  }

  async #takeStep(): Promise<void> {
    const { admin } = this.#init;
    const { updateMode, updateExceptions, maintenanceWindow } = admin.settings;
    const subjects = updateMode === 'off' && updateExceptions === undefined ? undefined : await admin.subjects();
    if (!subjects?.ok) return;

    const nowMs = this.#init.nowMs();
    const isWindowOpen = MaintenanceWindow.parse(maintenanceWindow)?.isOpenAt(nowMs) ?? false;
    const obstacle = isWindowOpen ? await admin.obstacle() : undefined;
    const step = nextUpdateStep(subjects.value, { nowMs, isWindowOpen, obstacle });
    if (step === undefined) return;

    const begin = (): Promise<Result<unknown, string>> => {
      if (step.kind === 'check') return admin.check(step.app);

      const { app, changes } = step;
      return step.kind === 'update' ? admin.apply(app, changes, system) : admin.rehearse({ app, changes }, system);
    };

    const done = await begin();
    if (done.ok && step.kind !== 'check') this.#actions++;
    if (!done.ok) this.#init.log.note('debug', 'updates', () => `the ${step.kind} of ${step.app} waits: ${done.error}`);
  }

  /** Finishes what a workflow could not, because it was cancelled, or another one had the claim. */
  async #tidy(records: RecordStore): Promise<void> {
    const [known, all] = await Promise.all([records.list(updates), records.list(apps)]);
    if (!known.ok || !all.ok) return;

    for (const [name, { attempt, notice }] of known.value) {
      if (attempt !== undefined || !all.value.has(name)) await this.#settle(records, name);
      if (notice?.receivers !== undefined) await this.#send(records, name, notice);
    }

    if (all.value.size > 0) await this.#dropPoints(records);
  }

  async #settle(records: RecordStore, name: string): Promise<void> {
    await records.transact(async (tx) => {
      const [app, record] = await Promise.all([tx.get(apps.at(name)), tx.get(updates.at(name))]);
      if (app === undefined || record === undefined) return tx.delete(updates.at(name));

      const next = withEndedAttempt(app, record, Date.now());
      if (next !== record) tx.put(updates.at(name), next);
    });
  }

  async #send(records: RecordStore, name: string, notice: Notice): Promise<void> {
    const { root, manager, policy, log } = this.#init;
    if (performance.now() - (this.#failedMs.get(name) ?? Number.NEGATIVE_INFINITY) < noticeRetryMs) return;

    const origin = { systemId: (await root.state()).view?.systemId ?? '', peer: manager.peer };
    const served = await sendNotice(`update-result/${name}`, notice, policy.lastValues!, origin);
    const receivers = Math.abs(Date.now() - notice.atMs) > noticeMsMax ? undefined : served;

    if (receivers === undefined) log.note(notice.isGood ? 'info' : 'warn', 'updates', () => notice.text);
    if (receivers === undefined) this.#failedMs.delete(name);
    else this.#failedMs.set(name, performance.now());

    await records.transact(async (tx) => {
      const record = await tx.get(updates.at(name));
      if (record?.notice?.atMs === notice.atMs)
        tx.put(updates.at(name), { ...record, notice: { ...notice, receivers } });
    });
  }

  async #dropPoints(records: RecordStore): Promise<void> {
    const start = titleForCopy(rehearsalNameOf(''));
    const all = await records.list(points);

    for (const [name, { points: own }] of all.ok ? all.value : []) {
      for (const { title } of own.filter((point) => point.cause === 'copy' && point.title.startsWith(start))) {
        const ended = await records.get(endedWorkflows.at(title.slice(start.length)));
        if (ended.ok && ended.value !== undefined)
          await records.transact((tx) => dropPointsOfCopies(tx, name, [title]));
      }
    }
  }
}
