import { expect, test } from 'vitest';
import { StateBridge } from '../../../test/fixtures/store/stateBridge.ts';
import type { Command } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { json, Store, textKey } from './index.ts';
import { OpenCalls } from './openCalls.ts';

const read: Command = { kind: 'get', key: 'a' };
const write: Command = { kind: 'increment', key: 'a', by: 1 };

test('when the peer stops, an unanswered write is unknown and an unanswered read is refused', async () => {
  const open = new OpenCalls();
  const told: Reply[] = [];
  for (const command of [write, read]) open.begin(command, (reply) => told.push(reply));
  expect(open.writes).toBe(1);
  open.stop();
  expect(told.map(({ kind }) => kind)).toEqual(['unknown', 'refused']);
  expect(open.writes).toBe(0);
  const [first] = told;
  if (first?.kind !== 'unknown') throw new Error('an unanswered write was reported as not executed');
  const store = new Store(new StateBridge(), textKey, json());
  expect(await store.outcome(first.operation)).toEqual({ ok: true, value: 'forgotten' });
});

test('later calls are refused at once, and later pauses end at once', () => {
  const open = new OpenCalls();
  let woken = 0;
  const done = (): void => void woken++;
  expect(open.pause(done)).toBe(true);
  open.stop();
  expect(open.pause(done)).toBe(false);
  expect(woken).toBe(2);
  const told: Reply[] = [];
  expect(open.begin(write, (reply) => told.push(reply))).toBeUndefined();
  expect(told).toMatchObject([{ kind: 'refused' }]);
});
