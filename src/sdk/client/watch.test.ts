import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { TimedBridge } from '../../../test/fixtures/store/timedBridge.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { json, Store, textKey } from './index.ts';

/** Tracks which answers to watches are still in memory. */
class CountingBridge extends TimedBridge {
  readonly #answers: WeakRef<Answer>[] = [];

  override async call(command: Command, timeoutMs: number): Promise<Reply> {
    const reply = await super.call(command, timeoutMs);
    if (reply.kind === 'done' && command.kind === 'changes') this.#answers.push(new WeakRef(reply.answer));
    return reply;
  }

  get held(): number {
    return this.#answers.filter((one) => one.deref() !== undefined).length;
  }
}

test('a watch keeps no answers in memory after reporting them', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const bridge = new CountingBridge();
  const store = new Store<string, number>(bridge, textKey, json<number>());
  const watch = await store.watch();
  if (!watch.ok) throw new Error(watch.error.message);
  const changes = watch.value[Symbol.asyncIterator]();
  for (let i = 0; i < 50; i++) {
    await store.put('a', i);
    expect((await changes.next()).value).toMatchObject({ ok: true, value: { value: i } });
  }
  await new Promise((resolve) => setTimeout(resolve, 0));
  collect();
  expect(bridge.held).toBeLessThan(5);
  watch.value.close();
});
