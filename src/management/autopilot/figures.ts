/** A share as people read it: 0.714 as `71 %`. */
export function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

/** A duration as people read it: `40 s`, `12 min`, `3 h`. */
export function seconds(ms: number): string {
  if (ms < 120_000) return `${Math.max(0, Math.round(ms / 1000))} s`;
  return ms < 2 * 3_600_000 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 3_600_000)} h`;
}

/** A size as people read it: `12 kB`, `256 MB`, `2.1 GB`. */
export function size(bytes: number): string {
  if (bytes < 2 ** 20) return `${Math.ceil(bytes / 1024)} kB`;
  return bytes < 2 ** 30 ? `${Math.round(bytes / 2 ** 20)} MB` : `${(bytes / 2 ** 30).toFixed(1)} GB`;
}
