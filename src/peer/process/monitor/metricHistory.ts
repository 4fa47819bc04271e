import type { HistoryReport } from '../../../management/httpApi/index.ts';
import { coarse, fine, pointsMax } from './limits.ts';
import { RingFile, type Row } from './ringFile.ts';

/** Longer steps keep the highest value of these metrics, because a mean would hide a short stall. */
const peakMetrics: ReadonlySet<string> = new Set(['latencyP99Ms', 'syncMs']);

export interface TimeRange {
  readonly rangeMs: number;
  readonly endMs: number;
}

/** The metrics of one subject over time, in one file for each resolution. */
export class MetricHistory {
  readonly #metrics: readonly string[];
  readonly #fine: RingFile;
  readonly #coarse: RingFile;
  /** The current coarse step, and its fine rows so far. */
  #current: { readonly step: number; readonly rows: (Row | undefined)[] } | undefined;

  /** `path`: of the files, without their extensions. */
  constructor(path: string, metrics: readonly string[]) {
    this.#metrics = metrics;
    this.#fine = new RingFile(`${path}.${fine.name}`, fine.slots, metrics.length);
    this.#coarse = new RingFile(`${path}.${coarse.name}`, coarse.slots, metrics.length);
  }

  async add(atMs: number, values: Readonly<Record<string, number>>): Promise<void> {
    const row = this.#metrics.map((metric) => values[metric] ?? Number.NaN);
    const step = Math.floor(atMs / coarse.stepMs);
    const ratio = coarse.stepMs / fine.stepMs;

    // After a restart the step may have rows already.
    if (this.#current?.step !== step) this.#current = { step, rows: [...(await this.#fine.read(step * ratio, ratio))] };
    const fineStep = Math.floor(atMs / fine.stepMs);
    const { rows } = this.#current;
    rows[fineStep % ratio] = row;
    await this.#fine.write(fineStep, row);
    await this.#coarse.write(step, this.#combine(rows));
  }

  /** Returns a range of time. Steps begin at multiples of their length, so the reports of all peers line up. */
  async read(nowMs: number, { rangeMs, endMs }: TimeRange): Promise<HistoryReport> {
    const [file, { stepMs, slots }] =
      nowMs - endMs + rangeMs <= fine.stepMs * fine.slots ? [this.#fine, fine] : [this.#coarse, coarse];
    const steps = Math.min(slots, Math.ceil(rangeMs / stepMs));
    const perPoint = Math.ceil(steps / pointsMax);
    const points = Math.floor(steps / perPoint);
    const firstStep = (Math.floor(endMs / stepMs / perPoint) - points + 1) * perPoint;
    const rows = await file.read(firstStep, points * perPoint);
    const combined = Array.from({ length: points }, (_, i) =>
      this.#combine(rows.slice(i * perPoint, (i + 1) * perPoint)),
    );
    const series = this.#metrics.map((metric, i) => [metric, combined.map((row) => rounded(row[i]!))] as const);
    return { fromMs: firstStep * stepMs, stepMs: stepMs * perPoint, series: Object.fromEntries(series) };
  }

  #combine(rows: readonly (Row | undefined)[]): Row {
    return this.#metrics.map((metric, i) => {
      let count = 0;
      let sum = 0;
      let peak = 0;
      for (const row of rows) {
        const value = row?.[i] ?? Number.NaN;
        if (Number.isNaN(value)) continue;
        count++;
        sum += value;
        peak = Math.max(peak, value);
      }

      return count > 0 && peakMetrics.has(metric) ? peak : sum / count;
    });
  }
}

function rounded(value: number): number | null {
  return Number.isFinite(value) ? Number(value.toPrecision(4)) : null;
}
