import { expect, test } from 'vitest';
import { StateBridge } from '../../../../test/fixtures/store/stateBridge.ts';
import type { Command } from '../../../store/command/index.ts';
import type { Reply } from '../../../store/router/index.ts';
import { json, Store, textKey } from '../index.ts';

/** Executes calls, but loses the replies to transactions. */
class LossyBridge extends StateBridge {
  override async call(command: Command): Promise<Reply> {
    const operation = { session: this.cell.session, sequence: this.cell.sequence };
    const reply = await super.call(command);
    return command.kind === 'transaction' ? { kind: 'unknown', tag: 0, operation } : reply;
  }
}

test('a transaction whose reply was lost returns the same result as with the reply', async () => {
  const outcomes = [];
  for (const bridge of [new StateBridge(), new LossyBridge()]) {
    const store = new Store<string, unknown>(bridge, textKey, json());
    await store.put('text', 'no number');
    const failed = await store.transact(async (tx) => {
      tx.increment('text');
      tx.put('beside', 1);
    });
    const done = await store.transact(async (tx) => tx.increment('number'));
    outcomes.push([failed, done, (await store.get('number')).ok]);
  }
  expect(outcomes[0]![0]).toMatchObject({ ok: false, error: { kind: 'invalid', problem: 'notAnInteger' } });
  expect(outcomes[0]![1]).toMatchObject({ ok: true });
  expect(outcomes[1]).toEqual(outcomes[0]);
});

test('an error that a body throws because of inconsistent reads is ignored, and the body runs again', async () => {
  const store = new Store<string, number>(new StateBridge(), textKey, json<number>());
  const move = (by: number) =>
    store.transact(async (tx) => {
      tx.increment('a', -by);
      tx.increment('b', by);
    });
  await move(0);
  let runs = 0;
  const read = async (isSound: (sum: number) => boolean) => {
    const result = await store.transact(async (tx) => {
      const a = (await tx.get('a')) ?? 0;
      if (++runs % 2 === 1) await move(7);
      const sum = a + ((await tx.get('b')) ?? 0);
      if (!isSound(sum)) throw new Error(`books do not balance: ${sum}`);
      return sum;
    });
    return result;
  };
  expect(await read((sum) => sum === 0)).toEqual({ ok: true, value: 0 });
  expect(runs).toBe(2);
  await expect(read(() => false)).rejects.toThrow('books do not balance: 0');
  expect(runs).toBe(4);
});

test('a write that is too large because of inconsistent reads is ignored as well', async () => {
  const store = new Store<string, number>(new StateBridge(), textKey, json<number>());
  const write = (a: number, b: number) =>
    store.transact(async (tx) => {
      tx.put('a', a);
      tx.put('b', b);
    });
  await write(1, 1);
  let runs = 0;
  const result = await store.transact(async (tx) => {
    const a = (await tx.get('a'))!;
    if (++runs === 1) await write(2_000, 2_000);
    tx.put('k'.repeat(1 + (await tx.get('b'))! - a), 1);
  });
  expect([result.ok, runs]).toEqual([true, 2]);
});
