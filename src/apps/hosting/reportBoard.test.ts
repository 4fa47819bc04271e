import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { reservedFrom } from '../../foundation/base/index.ts';
import { type Answer, isRead } from '../../store/command/index.ts';
import { RecordClient } from '../../store/records/index.ts';
import { AppRecords } from './appRecords.ts';
import type { HostReport } from './instance.ts';
import { reportKeptMs, reportMs } from './limits.ts';

const report: HostReport = {
  peer: 'a',
  life: '1',
  ingress: 'a:80',
  relay: 'a:81',
  isLeaving: false,
  freeBytes: 7,
  hasRoom: true,
  instances: [],
  traffic: [],
};

/** A peer that reports, and one that reads. */
function twoPeers() {
  const store = new LoggedState(undefined, { range: { from: reservedFrom, to: undefined } });
  const records: RecordClient = new RecordClient(({ command, tag }) => {
    const answer = (isRead(command) ? store.read(command) : store.run(command)) as Answer;
    records.onReply({ kind: 'done', tag, answer });
  });
  const writer = new AppRecords(records, 'a').reports;
  const reader = new AppRecords(records, 'b').reports;
  return {
    wait: (ms: number) => {
      store.timeMs += ms;
      store.apply([]);
    },
    write: (change: Partial<HostReport>) =>
      writer.read(false, () => writer.write({ ...report, ...change }, store.timeMs, reportMs)),
    read: (withFigures: boolean) => {
      let found: { readonly value: HostReport; readonly version: number } | undefined;
      reader.read(withFigures, (reports) => (found = reports?.get('a')));
      return found;
    },
  };
}

test('new figures leave the state record alone, and a new state is written at once', () => {
  const { wait, write, read } = twoPeers();
  write({});
  const state = read(false);
  wait(reportMs);
  write({ freeBytes: 8 });
  expect([read(true)?.value.freeBytes, read(false)]).toEqual([8, state]);
  write({ isLeaving: true });
  expect(read(false)?.value).toMatchObject({ isLeaving: true, freeBytes: 0 });
});

test('a state is removed after its report has expired, and comes back with the next report', () => {
  const { wait, write, read } = twoPeers();
  write({});
  wait(reportKeptMs + 1);
  expect([read(true), read(false)]).toEqual([undefined, undefined]);
  write({});
  expect(read(false)?.value.peer).toBe('a');
});
