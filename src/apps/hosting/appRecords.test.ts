import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { reservedFrom } from '../../foundation/base/index.ts';
import { type Answer, isRead } from '../../store/command/index.ts';
import { RecordClient, type WriteOutcome } from '../../store/records/index.ts';
import { newApp } from './app.ts';
import { AppRecords, type Stored } from './appRecords.ts';
import { noPlacements } from './instance.ts';

/** The records of two peers in one store. */
function twoManagers(): readonly [AppRecords, AppRecords] {
  const store = new LoggedState(undefined, { range: { from: reservedFrom, to: undefined } });
  const make = (peer: string): AppRecords => {
    const calls: RecordClient = new RecordClient(({ command, tag }) =>
      calls.onReply({
        kind: 'done',
        tag,
        answer: (isRead(command) ? store.read(command) : store.run(command)) as Answer,
      }),
    );
    return new AppRecords(calls, peer);
  };
  return [make('a'), make('b')];
}

function readBy(records: AppRecords): Stored {
  let found: Stored | undefined;
  records.read(true, (stored) => (found = stored));
  return found!;
}

test('what a manager decides after another one took over has no effect', () => {
  const [a, b] = twoManagers();
  const told: (boolean | WriteOutcome)[] = [];
  const tell = (one: boolean | WriteOutcome): void => void told.push(one);
  const fresh = { name: 'shop', app: newApp('shop'), placed: noPlacements, versions: { app: 0, placed: 0 } };
  a.term.acquire((fence) => tell(fence !== undefined));
  a.decide(fresh, { ...fresh.app, live: 1 }, { ...noPlacements, next: 2 }, tell);
  const [before] = readBy(a).apps;
  b.term.acquire((fence) => tell(fence !== undefined));
  a.decide(before!, { ...before!.app!, live: 7 }, { ...before!.placed, next: 7 }, tell);
  expect(readBy(b).apps[0]).toMatchObject({ app: { live: 1 }, placed: { next: 2, term: 1 } });
  b.decide(before!, undefined, { ...before!.placed, next: 3 }, tell);
  expect(readBy(a).apps[0]).toMatchObject({ placed: { next: 3, term: 2 } });
  expect(told).toEqual([true, 'done', true, 'outdated', 'done']);
});
