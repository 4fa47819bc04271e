import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { reservedFrom } from '../../../foundation/base/index.ts';
import { type Answer, isRead } from '../../../store/command/index.ts';
import { RecordClient } from '../../../store/records/index.ts';
import { reportMs } from '../limits.ts';
import { SharedFigures } from './sharedFigures.ts';

const idle = (service: string) => ({ app: 'shop', service, requestsPerSecond: 0, failuresPerSecond: 0, latencyMs: 0 });
const busy = { ...idle('web'), requestsPerSecond: 12, latencyMs: 30 };

test('other peers see the traffic that the manager publishes, and zeros after the requests have ended', () => {
  const store = new LoggedState(undefined, { range: { from: reservedFrom, to: undefined } });
  const records: RecordClient = new RecordClient(({ command, tag }) => {
    const answer = (isRead(command) ? store.read(command) : store.run(command)) as Answer;
    records.onReply({ kind: 'done', tag, answer });
  });
  const manager = new SharedFigures(records);
  const other = new SharedFigures(records);
  const seen: unknown[] = [];
  const read = () => other.read([idle('web'), idle('api')], (figures) => seen.push(figures));

  manager.publish(store.timeMs, () => [busy, idle('api')]);
  read();
  store.timeMs += reportMs + 1;
  store.apply([]);
  manager.publish(store.timeMs, () => [idle('web'), idle('api')]);
  read();
  expect(seen).toEqual([
    [busy, idle('api')],
    [idle('web'), idle('api')],
  ]);
});
