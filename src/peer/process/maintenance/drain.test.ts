import { expect, onTestFinished, test, vi } from 'vitest';
import { hangMs } from '../../../../test/fixtures/hangLimit.ts';
import { snapshot } from '../../../../test/fixtures/rigs/observedSystem.ts';
import { failure, success } from '../../../foundation/base/index.ts';
import { Drain } from './drain.ts';
import { obstacleMsMax } from './limits.ts';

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

test('a refusal that a client has got is not repeated after its reason has gone', async () => {
  const acquire = vi.fn(async () => failure('peer b is drained'));
  const drain = new Drain({
    name: 'd',
    lock: { acquire, release: async () => undefined },
    observe: async () => success(snapshot()),
    commands: () => [],
    setDrained: () => undefined,
  });

  // The first look outlasts the patience.
  const now = vi.spyOn(performance, 'now').mockReturnValueOnce(-obstacleMsMax - 1);
  onTestFinished(() => now.mockRestore());
  expect(await drain.poll(hangMs)).toEqual({ kind: 'refused', reason: 'peer b is drained' });

  acquire.mockResolvedValue(success(true));
  expect(await drain.poll(hangMs)).toEqual({ kind: 'drained' });
  await drain.undo();
});
