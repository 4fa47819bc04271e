import { dateOf, failure, type Result, success } from '../../../foundation/base/index.ts';

const minuteMs = 60_000;
const dayMs = 86_400_000;

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Names for its values, from `min` on. */
  readonly names: readonly string[];
}

const months = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');
const weekdays = 'sun mon tue wed thu fri sat'.split(' ');
const fields: readonly Field[] = [
  { name: 'minute', min: 0, max: 59, names: [] },
  { name: 'hour', min: 0, max: 23, names: [] },
  { name: 'day', min: 1, max: 31, names: [] },
  { name: 'month', min: 1, max: 12, names: months },
  { name: 'weekday', min: 0, max: 7, names: weekdays },
];

const shortcuts: Readonly<Record<string, string>> = {
  '@hourly': '0 * * * *',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@weekly': '0 0 * * 0',
  '@monthly': '0 0 1 * *',
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
};

/** When a job is due. */
export interface Schedule {
  /** The valid values of each of the five fields of a crontab. */
  readonly values: readonly ReadonlySet<number>[];
  /** Neither the day nor the weekday begins with `*`, so one of them is enough. */
  readonly isEitherDay: boolean;
}

/** A schedule as in a crontab, such as `0 3 * * *`. A failure says what is invalid. */
export function parseSchedule(text: string): Result<Schedule, string> {
  const parts = (shortcuts[text.trim().toLowerCase()] ?? text).trim().split(/\s+/);
  if (parts.length !== fields.length)
    return failure('use five fields: minute, hour, day, month and weekday, such as 0 3 * * *');

  const schedule: ReadonlySet<number>[] = [];
  for (const [i, field] of fields.entries()) {
    const values = valuesIn(parts[i]!, field);
    if (values === undefined) return failure(`its ${field.name} ${parts[i]} is not from ${field.min} to ${field.max}`);
    schedule.push(values);
  }

  // Sunday has two numbers.
  const values = schedule.map((own, i) => (i === 4 ? new Set([...own].map((one) => one % 7)) : own));
  return success({ values, isEitherDay: !parts[2]!.startsWith('*') && !parts[4]!.startsWith('*') });
}

/** The values of a field such as `*`, `5`, `1-5`, `0-59/15` or `mon,wed`. */
function valuesIn(text: string, { min, max, names }: Field): ReadonlySet<number> | undefined {
  const values = new Set<number>();
  for (const part of text.toLowerCase().split(',')) {
    const [range = '', step = '1', more] = part.split('/');
    const [first = '', last, third] = range === '*' ? [String(min), String(max)] : range.split('-');
    const from = numberOf(first, min, names);
    const to =
      last === undefined
        ? part.includes('/')
          ? max
          : from
        : last === 'sun' && names === weekdays && from > 0
          ? max
          : numberOf(last, min, names);
    const isValid = /^\d+$/.test(step) && Number(step) > 0 && (more ?? third) === undefined && from >= min && to <= max;
    if (!isValid || !(from <= to)) return undefined;
    for (let value = from; value <= to; value += Number(step)) values.add(value);
  }
  return values;
}

function numberOf(text: string, min: number, names: readonly string[]): number {
  if (/^\d+$/.test(text)) return Number(text);
  const place = names.indexOf(text);
  return place < 0 ? Number.NaN : place + min;
}

/** The last time after `fromMs`, and not after `toMs`, at which a run is due; undefined if there is none. */
export function lastDue(schedule: Schedule, fromMs: number, toMs: number): number | undefined {
  for (let atMs = Math.floor(toMs / minuteMs) * minuteMs; atMs > fromMs; atMs -= minuteMs)
    if (isDue(schedule, atMs)) return atMs;
  return undefined;
}

/** Whether none of its months has one of its days, as with February 31. */
export function isNeverDue({ values: [, , days, ofMonths], isEitherDay }: Schedule): boolean {
  const lengthOf = (month: number): number => (month === 2 ? 29 : [4, 6, 9, 11].includes(month) ? 30 : 31);

  return !isEitherDay && [...ofMonths!].every((month) => Math.min(...days!) > lengthOf(month));
}

function isDue({ values: [minutes, hours, days, ofMonths, ofWeek], isEitherDay }: Schedule, atMs: number): boolean {
  const { month, day } = dateOf(atMs);
  const weekday = (Math.floor(atMs / dayMs) + 4) % 7;
  const isTime = minutes!.has(Math.floor(atMs / minuteMs) % 60) && hours!.has(Math.floor(atMs / 3_600_000) % 24);
  if (!isTime || !ofMonths!.has(month)) return false;

  const isDay = days!.has(day);
  const isWeekday = ofWeek!.has(weekday);
  return isEitherDay ? isDay || isWeekday : isDay && isWeekday;
}
