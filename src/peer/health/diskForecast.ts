import { diskLossesMin, diskSamplesPerDay, fullDiskBytes } from './limits.ts';

export interface DiskForecast {
  readonly dailyLossBytes: number;
  readonly daysLeft: number;
}

/**
 * Returns when a disk will be full; undefined unless it loses space on most days. `samples`: its free bytes, the newest
 * last. The best sample of each day hides a daily sawtooth, and the median hides a single import.
 */
export function forecastOf(samples: readonly number[]): DiskForecast | undefined {
  const newestFirst = samples.toReversed();
  const days = Array.from({ length: Math.floor(samples.length / diskSamplesPerDay) }, (_, day) =>
    Math.max(...newestFirst.slice(day * diskSamplesPerDay, (day + 1) * diskSamplesPerDay)),
  );

  const losses = days.slice(1).map((before, i) => before - days[i]!);
  if (losses.length < diskLossesMin) return undefined;

  const dailyLossBytes = losses.toSorted((a, b) => a - b)[Math.floor((losses.length - 1) / 2)]!;
  if (dailyLossBytes <= 0) return undefined;

  // The best sample of a filling disk is a day old.
  return { dailyLossBytes, daysLeft: Math.max(0, (days[0]! - fullDiskBytes) / dailyLossBytes - 1) };
}
