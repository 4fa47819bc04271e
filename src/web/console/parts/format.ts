/** Numbers and times as people read them. */

export function count(number: number, noun: string): string {
  return `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
}

export { size } from '../../../management/httpApi/index.ts';

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

/** A number with three digits, such as `12.3K`. */
export function amount(number: number): string {
  return compact.format(number);
}

export function milliseconds(ms: number): string {
  return ms >= 1_000 ? `${amount(ms / 1_000)} s` : `${amount(Number(ms.toFixed(2)))} ms`;
}

const timeUnits = [
  ['day', 86_400],
  ['hour', 3_600],
  ['minute', 60],
] as const;

/** A time in the largest unit of which it has at least two, such as `90 minutes`. */
export function duration(ms: number): string {
  const seconds = Math.ceil(ms / 1_000);
  const [unit, length] = timeUnits.find(([, one]) => seconds >= 2 * one) ?? ['second', 1];
  return count(Math.round(seconds / length), unit);
}

/** Words as a sentence, with a capital letter and a full stop. */
export function sentence(words: string): string {
  return `${words.charAt(0).toUpperCase()}${words.slice(1)}${/[.!?]$/.test(words) ? '' : '.'}`;
}

export function percent(share: number): string {
  return `${Number((share * 100).toFixed(share < 0.1 ? 1 : 0))} %`;
}

const dateAndTime = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

/** A moment in the time zone of the browser. */
export function moment(atMs: number): string {
  return dateAndTime.format(atMs);
}
