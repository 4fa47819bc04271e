import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MaintenanceWindow, windowNotation } from './window.ts';

const isOpen = (text: string, time: string) => MaintenanceWindow.parse(text)!.isOpenAt(Date.parse(time));

test.each([
  ['02:00-05:00', '2027-01-05T02:00Z', true],
  ['02:00-05:00', '2027-01-05T05:00Z', false],
  ['00:00-24:00', '2027-01-05T23:59Z', true],
  ['Sat 23:00-01:00', '2027-01-03T00:30Z', true],
  ['Sat 23:00-01:00', '2027-01-02T00:30Z', false],
  ['fri-monday, Wed 2:00 - 3:00 Asia/Kolkata', '2027-01-03T20:30Z', true],
  ['fri-monday, Wed 2:00 - 3:00 Asia/Kolkata', '2027-01-04T20:30Z', false],
  ['22:00-23:00 America/St_Johns', '2027-01-05T01:30Z', true],
  // Daylight saving skips that hour, and in autumn repeats it.
  ['Sun 02:00-03:00 Europe/Berlin', '2027-03-28T01:30Z', true],
  ['Sun 02:00-03:00 Europe/Berlin', '2027-03-28T02:00Z', false],
  ['Sun 03:00-04:00 Europe/Berlin', '2027-10-31T01:30Z', false],
])('%s at %s is open: %s', (text, time, expected) => expect(isOpen(text, time)).toBe(expected));

test.each([
  '',
  'Sun',
  '02:00-02:00',
  '02:00-02:20',
  '24:00-02:00',
  '02:00-25:00',
  'Su 02:00-05:00',
  'Mon-Tue-Wed 02:00-05:00',
  'Mon, 02:00-05:00',
  '02:00-05:00 Mars/Base',
])('%j is no window', (text) => expect(MaintenanceWindow.parse(text)).toBeUndefined());

test('any window that is accepted opens and ends twice within 15 days', async () => {
  const time = fc.tuple(fc.nat(25), fc.nat(61)).map(([hour, minute]) => `${hour}:${String(minute).padStart(2, '0')}`);
  const days = fc.oneof(fc.constantFrom('', 'Sun ', 'Sat-Mon ', 'tue,thu '), fc.string({ maxLength: 4 }));
  const zone = fc.constantFrom('', ' Europe/Berlin', ' Australia/Lord_Howe', ' x');

  await fc.assert(
    fc.property(days, time, time, zone, fc.nat(8_760), (named, from, to, place, hour) => {
      const window = MaintenanceWindow.parse(`${named}${from}-${to}${place}`);
      const fromMs = Date.UTC(2027, 0, 1, hour);
      const endMs = window?.secondEndAfter(fromMs);

      return endMs === undefined || (window!.isOpenAt(endMs) && endMs > fromMs && endMs < fromMs + 15 * 86_400_000);
    }),
    { seed: 1, numRuns: 60 },
  );
});

test.each([
  ['Tue 02:00-05:00 Europe/Berln', 'Europe/Berln is no known'],
  ['02:00-05:00 IST', 'IST is no known'],
  ['Mo-Fr 02:00-05:00', 'three letters'],
  ['02:00-02:10', 'too short'],
])('the fault of %s is named', (text, fault) => {
  expect(windowNotation.parse(text)).toBeUndefined();
  expect(windowNotation.fault(text)).toContain(fault);
});
