import { createHmac } from 'node:crypto';
import { CalmWatch, calmPassMs, DataPeer, dataReportMs, dataSources } from '../../../apps/hosting/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import type { PeerNetwork } from '../../../foundation/network/index.ts';
import type { LoopReport } from '../../../management/autopilot/index.ts';
import type { DataReport } from '../../../management/httpApi/index.ts';
import { handOverDataMsMax, policyMsMax, reportMsMax } from '../core/limits.ts';
import { recordClientOf } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { poll, withTimeLimit } from '../core/timeLimit.ts';
import type { SystemPolicy } from '../records/index.ts';
import type { SystemRepository } from '../repository/index.ts';
import type { AppRuntime, HostRunner } from '../runtime/index.ts';
import { DataAdmin, newDataId } from './dataAdmin.ts';
import { StoreAdmin } from './storeAdmin.ts';

export interface HostedDataInit {
  readonly name: string;
  readonly root: Root;
  readonly runtime: Pick<AppRuntime, 'deployKey'> & {
    readonly runner: Pick<HostRunner, 'data' | 'followData'> | undefined;
  };
  readonly policy: SystemPolicy;
  readonly repository: SystemRepository;
  readonly network: Pick<PeerNetwork, 'pathTo' | 'jitterMsTo'>;
  readonly isExpelled?: (peer: string) => boolean;
}

/** The databases and kept folders, as one peer runs them and shows them to operators. */
export class HostedData {
  readonly admin: DataAdmin;
  readonly stores: StoreAdmin;
  /** Missing if this peer runs no applications. */
  readonly #peer: DataPeer | undefined;
  readonly #watch: CalmWatch;
  /** The feature level, the machine of each peer, and when both were read. */
  #system = { level: 0, machines: new Map<string, string>(), readMs: Number.NEGATIVE_INFINITY };
  #timer: NodeJS.Timeout | undefined;
  #state: 'joining' | 'idle' | 'running' | 'due' | 'over' = 'joining';

  /** `joined` resolves when the peer belongs to a system. */
  constructor(init: HostedDataInit, joined: Promise<unknown>) {
    const { name, root, runtime, policy, network, repository } = init;
    const { runner } = runtime;
    this.stores = new StoreAdmin(root);
    this.admin = new DataAdmin({
      root,
      repository,
      members: async () => {
        const { view, withoutData } = await root.state();
        const peers = view === undefined ? [] : withoutData.leaveOut(view).peers;
        return peers.filter(({ status }) => status === 'alive').map((peer) => peer.name);
      },
      backupFolder: async () => {
        const found = await policy.read(policyMsMax);
        return found.ok ? found.value?.values.backup?.folder : undefined;
      },
      requiresStandby: () => this.#peer?.requiresStandby ?? false,
      onFailover: (set) => this.#peer?.recordManualFailover(set),
      changed: () => this.#onNews(),
    });

    const records = recordClientOf(root.recordBridge);
    const nowMs = (): number => performance.now();
    this.#watch = new CalmWatch({ records, nowMs, onChange: () => this.#reconcile() }, dataSources);

    if (runner === undefined) return;

    this.#peer = new DataPeer({
      name,
      records,
      nowMs,
      wallMs: Date.now,
      newId: newDataId,
      readMembers: async (done) => {
        await this.#readSystemIfDue(init);

        const members = await root.request(root.apps.members, {});
        done(
          members.map((member) => ({
            ...member,
            roundTripMs: network.pathTo(member.peer)?.roundTripMs,
            jitterMs: network.jitterMsTo(member.peer),
          })),
        );
      },
      machines: () => this.#system.machines,
      level: () => this.#system.level,
      specs: () => runner.data.specs,
      follow: (order, isNeeded) => {
        const key = createHmac('sha256', runtime.deployKey).update('data tier').digest('hex');
        if (runtime.deployKey !== '')
          runner.followData({ ...order, kind: 'data', key, repository: repository.order }, isNeeded);
      },
      report: () => runner.data.report,
    });

    runner.data.onChange = () => this.#onNews();
    void joined.then(() => {
      if (this.#state === 'joining') this.#state = 'idle';
      this.#reconcile();
    });
  }

  /** The loop is shown while there is data. */
  get loops(): readonly LoopReport[] {
    return this.#peer?.sets.length ? [this.#peer.loop] : [];
  }

  /** Returns the reports for metrics, which must not wait for a store that is unreachable. */
  async reports(): Promise<readonly DataReport[]> {
    const all = this.#peer?.sets.length ? await withTimeLimit(this.admin.list(), reportMsMax) : undefined;
    return all?.ok ? all.value : [];
  }

  /** Hands the roles of this peer to others, as far as those can take them. `instances` resolves when none is left. */
  async handOver(instances: Promise<void>): Promise<void> {
    const peer = this.#peer;
    this.setLeaving(true);
    await instances;
    await poll(() => (peer?.canHandOver || peer?.hasLastWrites ? undefined : true), handOverDataMsMax, true);
  }

  setLeaving(isLeaving: boolean): void {
    if (this.#peer !== undefined) this.#peer.isLeaving = isLeaving;
    this.#onNews();
  }

  stop(): void {
    this.#state = 'over';
    clearTimeout(this.#timer);
    this.#watch.follow(false, 0);
  }

  /** Makes this peer read the records at once. */
  changed(): void {
    this.#onNews();
  }

  /** The state of a peer is too large for each pass. A level that is about to rise decides the kind of new data. */
  async #readSystemIfDue({ root, isExpelled }: HostedDataInit): Promise<void> {
    const readMs = performance.now();
    if (readMs - this.#system.readMs < dataReportMs && this.#system.level >= levelFor.volumes) return;

    const { view, withoutData, versions } = await root.state();
    const holders = view === undefined ? [] : withoutData.leaveOut(view).peers;
    const members = holders.filter(({ name, status }) => status !== 'left' && !isExpelled?.(name));
    const machines = new Map(members.map(({ name, zone, host }) => [name, host ? `${zone}/${host}` : name]));

    this.#system = { level: versions.level, machines, readMs };
  }

  #onNews(): void {
    this.#watch.noteNews();
    this.#reconcile();
  }

  /** Runs one pass at a time. A change during a pass causes another one. */
  #reconcile(): void {
    if (this.#state === 'running') this.#state = 'due';
    const peer = this.#peer;
    if (this.#state !== 'idle' || peer === undefined) return;

    this.#state = 'running';
    clearTimeout(this.#timer);
    peer.reconcile((hasChanged) => {
      if (this.#state === 'over') return;

      if (!peer.isSettled) this.#watch.noteNews();
      this.#watch.follow(peer.sets.length > 0, peer.peerCount);

      const usualMs = this.#watch.isCalm ? Math.max(calmPassMs, peer.pauseMs) : peer.pauseMs;
      const pauseMs = hasChanged || this.#state === 'due' ? 0 : usualMs;
      this.#state = 'idle';
      this.#timer = setTimeout(() => this.#reconcile(), pauseMs).unref();
    });
  }
}
