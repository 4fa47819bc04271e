import { afterAll, expect, test } from 'vitest';
import { copies, expectOneHolder, openElsewhere, removeHolders, starts } from './folderHolders.ts';

/** The command prefix that runs the arguments after it in a container, whose process ids start at 1. */
const container = ['unshare', '--user', '--map-root-user', '--pid', '--fork', '--kill-child', '--mount-proc'];

afterAll(removeHolders);

test('of two containers one has the folder, although each is process 1', () => expectOneHolder(container));

test('a container that copied its own folder keeps it from others, until it is killed', async () => {
  const first = await openElsewhere(container, copies);
  expect(first.said).toBe('opened');
  expect((await openElsewhere(container, starts)).said).toMatch(/is in use by process \d+/);
  await first.kill();
  const second = await openElsewhere(container, starts);
  expect(second.said).toBe('opened');
  await second.kill();
});
