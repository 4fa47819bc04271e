const unitMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};
const timePattern = /(\d+(?:\.\d*)?|\.\d+)(ns|us|ms|s|m|h|d|w)/gy;

/** Returns the milliseconds of a time as Compose writes it, such as `1m30s`; undefined for another text. */
export function parseComposeTime(text: string): number | undefined {
  if (text === '0') return 0;
  if (text === '' || text.replaceAll(timePattern, '') !== '') return undefined;

  const ms = [...text.matchAll(timePattern)].reduce((sum, [, count, unit]) => sum + Number(count) * unitMs[unit!]!, 0);
  return Math.ceil(ms);
}
