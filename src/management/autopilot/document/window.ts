import { attempt } from '../../../foundation/base/index.ts';
import { windowLengthMax, windowMinutesLeast } from './limits.ts';
import type { Notation } from './notation.ts';

const minuteMs = 60_000;
const dayMinutes = 24 * 60;
/** In the order of `getUTCDay`. */
const dayNames = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];
const pattern = /^(?:([a-z][a-z, -]*) )?(\d\d?):([0-5]\d) ?- ?(\d\d?):([0-5]\d)(?: ([a-z][\w/+-]*))?$/i;
/** Daylight saving skips at most this time. */
const skippedMs = 60 * minuteMs;
/** The precision with which the end of a window is found. */
const searchStepMs = 5 * minuteMs;

/** The same hours on some days of each week, such as `Sat,Sun 02:00-05:00 Europe/Berlin`. */
export class MaintenanceWindow {
  /** The days on which it opens. It may close on the next one. */
  readonly #days: readonly number[];
  readonly #startMinute: number;
  readonly #minutes: number;
  readonly #zone: Intl.DateTimeFormat;

  private constructor(days: readonly number[], startMinute: number, minutes: number, zone: Intl.DateTimeFormat) {
    this.#days = days;
    this.#startMinute = startMinute;
    this.#minutes = minutes;
    this.#zone = zone;
  }

  /** Returns undefined if the text is invalid. Without days it opens daily, and without a zone by UTC. */
  static parse(text: string): MaintenanceWindow | undefined {
    const match = partsOf(text);
    if (match === null) return undefined;

    const [, named = 'sun-sat', startHour, startMinute, endHour, endMinute, timeZone = 'UTC'] = match;
    const start = Number(startHour) * 60 + Number(startMinute);
    const end = Number(endHour) * 60 + Number(endMinute);
    const minutes = end < start ? end + dayMinutes - start : end - start;
    if (start >= dayMinutes || end > dayMinutes || minutes < windowMinutesLeast) return undefined;

    const days = daysIn(named);
    const zone = zoneNamed(timeZone);
    return days && zone && new MaintenanceWindow(days, start, minutes, zone);
  }

  /** Times that daylight saving skips are made up for in the hour after the change. */
  isOpenAt(atMs: number): boolean {
    const offsetMs = this.#offsetMsAt(atMs);
    const formerOffsetMs = Math.min(offsetMs, this.#offsetMsAt(atMs - skippedMs));

    return this.#contains(atMs + offsetMs) || this.#contains(atMs + formerOffsetMs);
  }

  /** Returns a time in the last minutes of the window that is open, or opens next. One that never closes ends daily. */
  endAfter(fromMs: number): number {
    let atMs = fromMs;
    while (!this.isOpenAt(atMs)) atMs += searchStepMs;

    const latestMs = atMs + this.#minutes * minuteMs - searchStepMs;
    while (atMs < latestMs && this.isOpenAt(atMs + searchStepMs)) atMs += searchStepMs;
    return atMs;
  }

  /** Returns the time by which two windows have passed. */
  secondEndAfter(fromMs: number): number {
    return this.endAfter(this.endAfter(fromMs) + 2 * searchStepMs);
  }

  /** `localMs`: a time whose fields in UTC are those of the zone. */
  #contains(localMs: number): boolean {
    const sinceStart = new Date(localMs - this.#startMinute * minuteMs);
    const minute = sinceStart.getUTCHours() * 60 + sinceStart.getUTCMinutes();

    return minute < this.#minutes && this.#days.includes(sinceStart.getUTCDay());
  }

  #offsetMsAt(atMs: number): number {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(this.#zone.format(atMs)) ?? [];

    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * minuteMs;
  }
}

export const windowNotation: Notation = {
  allowed: `days, at least ${windowMinutesLeast} minutes and a time zone, such as Sat,Sun 02:00-05:00 Europe/Berlin, or 02:00-05:00 for each day in UTC`,
  parse: (text) => MaintenanceWindow.parse(text) && text.replace(/\s+/g, ' '),
  print: String,
  guess: () => undefined,
  fault: faultIn,
};

function partsOf(text: string): RegExpExecArray | null {
  return text.length > windowLengthMax ? null : pattern.exec(text.replaceAll('–', '-').replace(/\s+/g, ' '));
}

/** An abbreviation such as IST names several zones, and EST ignores daylight saving. */
function zoneNamed(timeZone: string): Intl.DateTimeFormat | undefined {
  if (!/\/|^(UTC|GMT)$/i.test(timeZone)) return undefined;

  return attempt(() => new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }));
}

function faultIn(text: string): string | undefined {
  const match = partsOf(text);
  if (match === null) return undefined;

  const [, days, , , , , zone] = match;
  if (zone !== undefined && zoneNamed(zone) === undefined) return `${zone} is no known AREA/CITY, and not UTC.`;
  if (days !== undefined && daysIn(days) === undefined) return 'Days have English names of at least three letters.';

  return 'It is too short, or has a time after 24:00.';
}

/** Parses a list of days and ranges, such as `Mon-Thu, Sun`. */
function daysIn(text: string): readonly number[] | undefined {
  const numberOf = (name: string): number =>
    dayNames.findIndex((day) => name.length >= 3 && day.startsWith(name.toLowerCase()));
  const days: number[] = [];

  for (const range of text.replace(/ ?- ?/g, '-').split(/, ?| /)) {
    const [first = -1, last = first, ...more] = range.split('-').map(numberOf);
    if (first < 0 || last < 0 || more.length > 0) return undefined;

    const count = ((last - first + dayNames.length) % dayNames.length) + 1;
    days.push(...Array.from({ length: count }, (_, i) => (first + i) % dayNames.length));
  }

  return days;
}
