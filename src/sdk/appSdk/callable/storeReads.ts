import type { Result } from '../../../foundation/base/index.ts';
import { type Key, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import type { RowAnswer } from '../../../store/command/index.ts';
import { ask, type Bridge, type StoreError } from '../../client/index.ts';
import { readPage, storeRetryMs, waitMsMax } from '../core/index.ts';
import { callErrorOf } from './turnTransaction.ts';

/** Repeats a read while the store is unavailable, for as long as a call would wait. Rejects with a `CallError`. */
export async function patiently<T>(bridge: Bridge, read: () => Promise<Result<T, StoreError>>): Promise<T> {
  const endMs = performance.now() + waitMsMax;

  for (;;) {
    const result = await read();
    if (result.ok) return result.value;

    const mayPass = result.error.kind !== 'invalid' && !bridge.isOver && performance.now() < endMs;
    if (!mayPass) throw callErrorOf('Cannot read the components', result.error);

    await bridge.sleep(storeRetryMs);
  }
}

/** Yields the rows with a prefix, page by page. */
export async function* rowsWith(bridge: Bridge, prefix: Key, after?: Key): AsyncGenerator<RowAnswer> {
  const { from, to } = prefixRange(prefix);
  let rest: Range | undefined = { from: after === undefined ? from : keyAfter(after), to };

  while (rest !== undefined) {
    const page = readPage(rest);
    const answer = await patiently(bridge, () => ask(bridge, page));
    if (answer.kind !== 'rows') return;

    yield* answer.rows;
    const last: RowAnswer | undefined = answer.rows.at(-1);
    rest = answer.more && last !== undefined ? { from: keyAfter(last.key), to } : undefined;
  }
}
