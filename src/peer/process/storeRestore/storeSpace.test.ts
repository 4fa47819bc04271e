import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { failure, prefixRange } from '../../../foundation/base/index.ts';
import * as client from '../../../sdk/client/index.ts';
import { putOf, StoreSpace } from './storeSpace.ts';

const { ask } = client;

let root: Awaited<ReturnType<typeof openedRecords>>;
beforeAll(async () => {
  root = await openedRecords();
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => root.close());

const spaceOf = (name) => new StoreSpace(root.bridge, name, () => undefined);
const put = (space, key) => space.write([putOf(space.prefix + key, Buffer.from('1'))]);

async function keysIn(space) {
  const limits = { rowsMax: 100, bytesMax: 10_000, isDown: false, withValues: false };

  return (await space.rows({ kind: 'range', ...prefixRange('key'), ...limits })).map(({ key }) => key);
}

/** The next transaction gets no answer. The returned function lets it arrive. */
function holdNextWrite() {
  let held: unknown;
  vi.spyOn(client, 'ask').mockImplementation(async (bridge, command) => {
    if (held !== undefined || command.kind !== 'transaction') return ask(bridge, command);

    held = command;
    return failure({ kind: 'unknown', message: 'no answer' });
  });

  return () => ask(root.bridge, held);
}

test('OPS-13: the first attempt of a deletion arrives after the keys were written again', async () => {
  const space = spaceOf('shop.cache');
  await put(space, 'key');

  await space.whileFenced(async () => {
    const arrive = holdNextWrite();
    await space.clear(() => false);
    await put(space, 'key');
    await arrive();
  });

  expect(await keysIn(space)).toEqual(['key']);
});

test('writes go on beside the renewal of their fence', async () => {
  const space = spaceOf('shop.busy');

  await space.whileFenced(async () => {
    holdNextWrite();
    let isDone = false;
    const repeated = put(space, 'key 1').finally(() => {
      isDone = true;
    });

    while (!isDone)
      await space
        .execute(`${space.prefix}key 2`, 0, [['SADD', `${space.prefix}key 2`, 'a']])
        .then((errors) => expect(errors).toEqual([]));
    await repeated;
  });

  expect(await keysIn(space)).toEqual(['key 1', 'key 2']);
});

test('OPS-9: a former owner does not get the fence back by a renewal', async () => {
  const former = spaceOf('shop.taken');

  const outcome = former.whileFenced(() =>
    spaceOf('shop.taken').whileFenced(async () => {
      holdNextWrite();
      await put(former, 'key');
    }),
  );

  await expect(outcome).rejects.toThrow('another peer has written');
  expect(await keysIn(former)).toEqual([]);
});
