import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { RequestTracker } from './requestTracker.ts';
import { passUpgrade } from './upgrade.ts';

test('the stream for a client that has left while it was opened is closed', async () => {
  const client = new PassThrough();
  const target = new PassThrough();
  const connect = async () => {
    await once(client.destroy(), 'close');
    return target;
  };

  const request = { headers: { upgrade: 'websocket' } };
  expect(await passUpgrade(request, client, Buffer.alloc(0), {}, { connect, tracker: new RequestTracker() })).toBe(
    'done',
  );
  expect(target.destroyed).toBe(true);
});
