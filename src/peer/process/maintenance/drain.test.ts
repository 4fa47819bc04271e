import { expect, test } from 'vitest';
import { snapshot } from '../../../../test/fixtures/rigs/observedSystem.ts';
import { success } from '../../../foundation/base/index.ts';
import { Drain } from './drain.ts';

test('a drain moves nothing while a command of an operator runs on its peer', async () => {
  const commands = [{ app: 'shop' }];
  const drain = new Drain({
    name: 'd',
    lock: { acquire: async () => success(true), release: async () => undefined },
    observe: async () => success(snapshot()),
    commands: () => commands,
    setDrained: () => undefined,
  });

  const outcome = drain.run();
  await expect.poll(() => drain.progress).toBe('a command of shop still runs on d');
  expect(drain.isDrained).toBe(false);

  commands.pop();
  expect(await outcome).toEqual({ kind: 'drained' });
  await drain.undo();
});
