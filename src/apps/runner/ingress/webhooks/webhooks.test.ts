import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { Webhooks } from './webhooks.ts';

async function start(secrets) {
  const webhooks = new Webhooks();
  const seen = { woken: [] };
  webhooks.host = {
    lookUp: () => {
      setImmediate(() => webhooks.onSecrets(secrets));
    },
    onWebhook: (app) => seen.woken.push(app),
  };

  const server = createServer((request, response) => webhooks.serve(request, response)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  const post = async (app, headers, body = 'ä\r\n') =>
    (
      await fetch(`http://127.0.0.1:${server.address().port}/.selfman/webhook/${app}`, {
        method: 'POST',
        headers,
        body,
      })
    ).status;
  return { seen, post };
}

const signed = (secret, body = 'ä\r\n') => ({
  'x-hub-signature-256': `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`,
});

test('SOURCE-6: only a webhook with the secret of its application wakes the loop', async () => {
  const { seen, post } = await start([
    ['shop', 'one'],
    ['blog', 'two'],
    ['open', ''],
  ]);

  expect(await post('shop', signed('one'))).toBe(202);
  expect(await post('blog', { 'x-gitlab-token': 'two' })).toBe(202);

  for (const [app, headers] of [
    ['shop', {}],
    ['shop', signed('two')],
    ['shop', signed('one', 'ä\n')],
    ['shop', { 'x-gitlab-token': '' }],
    ['open', signed('')],
    ['constructor', signed('one')],
  ])
    expect(await post(app, headers), JSON.stringify([app, headers])).toBe(403);

  expect(seen.woken).toEqual(['shop', 'blog']);
});

test('a webhook is not called wrong while the store is unreachable', async () => {
  const { post } = await start(undefined);

  expect(await post('shop', signed('one'))).toBe(503);
});
