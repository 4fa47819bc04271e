import { expect, vi } from 'vitest';
import type { DataReport } from '../../src/management/httpApi/index.ts';
import type { Machine } from './machine.ts';

/** Repeats a check until it passes, and returns its result. Fails with its last error. */
export function eventually<T>(check: () => Promise<T>, limitMs = 60_000): Promise<T> {
  return vi.waitFor(check, { timeout: limitMs, interval: 1_000 });
}

/** Waits until two copies follow each database and kept folder, and returns their reports. */
export function untilCopiesFollow(machine: Machine, limitMs?: number): Promise<DataReport[]> {
  return eventually(async () => {
    const reports = await machine.data();
    expect(reports).not.toEqual([]);

    const whole = { state: 'ok', copies: [{ state: 'following' }, { state: 'following' }] };
    for (const report of reports)
      expect(report, `peer ${machine.name}: ${JSON.stringify(report)}`).toMatchObject(whole);

    return reports;
  }, limitMs);
}

/** Checks that an application lists all acknowledged notes. */
export async function expectNotes(machine: Machine, app: string, acknowledged: readonly string[]): Promise<void> {
  // A request can still meet a connection to a former primary.
  const response = await eventually(() => machine.request(app, '/notes'));
  const stored = new Set(JSON.parse(response));

  const lost = acknowledged.filter((note) => !stored.has(note));
  expect(lost, `lost notes at peer ${machine.name}`).toEqual([]);
}
