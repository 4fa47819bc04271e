import {
  calmPassMs,
  type DataSpec,
  type MachineData,
  type RunnerReport,
  textWithoutFigures,
} from '../../../apps/hosting/index.ts';
import type { DataMessage } from '../../../apps/runner/index.ts';
import { runnerSilentMsMax } from '../core/limits.ts';

/** The state that a peer and its runner have exchanged about databases and kept folders. */
export class RunnerData {
  /** The data that applications want. */
  #specs: readonly DataSpec[] = [];
  #report: MachineData | undefined;
  /** When the runner last replied, and since when it is silent although it has an order. */
  #answeredMs = Number.NEGATIVE_INFINITY;
  #unansweredMs: number | undefined;
  /** This peer's copies of folders, by which instances are placed. */
  folders: RunnerReport['folders'];
  pinned: RunnerReport['pinned'];
  volumes: RunnerReport['volumes'];
  databases: RunnerReport['databases'];
  /** See `RunnerOrder`. */
  hasStores = false;
  /** Called after the specs, the members or the state of a copy have changed. */
  onChange: () => void = () => undefined;

  get specs(): readonly DataSpec[] {
    return this.#specs;
  }

  set specs(specs: readonly DataSpec[]) {
    const isNews = JSON.stringify(specs) !== JSON.stringify(this.#specs);
    this.#specs = specs;
    if (isNews) setImmediate(() => this.onChange());
  }

  /** Undefined while the runner does not reply. */
  get report(): MachineData | undefined {
    const isSilent = this.#unansweredMs !== undefined && performance.now() - this.#unansweredMs > runnerSilentMsMax;
    return isSilent ? undefined : this.#report;
  }

  get cannotMount(): boolean {
    return this.#report?.volumeObstacle !== undefined;
  }

  onOrder({ self, folders, volumes, databases }: DataMessage): void {
    this.#unansweredMs ??= Math.max(this.#answeredMs, performance.now() - calmPassMs / 2);
    const own = [...folders, ...volumes]
      .filter(({ record }) =>
        [record.primary, ...(record.kind === 'folder' ? record.current : [record.sync])].includes(self),
      )
      .map(({ record }) => [record.name, record.primary === self ? 'primary' : 'current'] as const);
    this.folders = own.length === 0 ? undefined : Object.fromEntries(own);
    this.pinned = folders.flatMap(({ record }) => (record.primary === self && record.pinnedBy ? record.name : []));
    this.volumes = volumes.flatMap(({ record }) => (record.primary === self ? record.name : []));
    this.databases = databases.flatMap(({ record }) => (record.primary === self ? record.name : []));
  }

  /** `report`: undefined after the runner has ended. */
  onReport(report: MachineData | undefined): void {
    const isNews = (report && textWithoutFigures(report)) !== (this.#report && textWithoutFigures(this.#report));
    this.#report = report;
    this.#answeredMs = performance.now();
    this.#unansweredMs = undefined;
    if (isNews) this.onChange();
  }
}
