import { minuteText } from '../../foundation/base/index.ts';
import { dayMs, minuteMs, namesShownMax, secondMs } from './limits.ts';

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

export function seconds(ms: number): string {
  return `${Math.round(ms / 1_000)} s`;
}

/** Returns the first different names in their order, and the number of the others. */
export function listed(names: Iterable<string>): string {
  const sorted = [...new Set(names)].sort();
  const more = sorted.length > namesShownMax ? ` and ${sorted.length - namesShownMax} more` : '';

  return sorted.slice(0, namesShownMax).join(', ') + more;
}

export function timeOf(atMs: number): string {
  return `${minuteText(atMs).slice(0, 16).replace('T', ' ')} UTC`;
}

export function dayOf(atMs: number): string {
  return timeOf(atMs).slice(0, 10);
}

/** Returns a long time in its largest whole unit, such as `300 days`. */
export function spanOf(ms: number): string {
  const units = [
    ['day', dayMs],
    ['hour', 60 * minuteMs],
    ['minute', minuteMs],
  ] as const;
  const [name, unitMs] = units.find(([, one]) => ms >= 2 * one) ?? ['second', secondMs];

  return counted(Math.round(ms / unitMs), name);
}
