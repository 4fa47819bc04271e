import { Exit } from './exit.ts';

const unitMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Reads a duration such as `10m` or `1h30m`; undefined if it is none. */
export function parseDuration(text: string): number | undefined {
  if (!/^(\d+[smhd])+$/.test(text)) return undefined;

  return [...text.matchAll(/(\d+)(\w)/g)].reduce((ms, [, count, unit]) => ms + Number(count) * unitMs[unit!]!, 0);
}

/** Exits unless the value of an option is a duration above 0. */
export function durationMsOf(text: string, option: string): number {
  const ms = parseDuration(text);
  if (!ms) throw new Exit(2, `Invalid option ${option}: ${text}. Use a duration such as 12h or 30d.`);

  return ms;
}
