import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { expect, test } from 'vitest';
import { ask, crash, http2To, Instance, Place, serve, toShop } from '../../../../test/fixtures/rigs/ingressRig.ts';

const showId: RequestListener = ({ headers }, response) => {
  response.setHeader('x-selfman-instance', 'forged').write(headers['x-request-id']);
  response.end();
};

function before({ relay }: Place): Promise<Place> {
  return Place.start([], [{ others: [{ peer: 'b', relay, releases: [1] }] }]);
}

test('the instance, the response and the log have the same id, also through another peer', async () => {
  const near = await serve(showId);

  for (const [place, instance] of [
    [near, 'web.1'],
    [await before(near), 'web.1 peer=b'],
  ] as const) {
    const { text: id, headers } = await ask(place.port, { headers: { 'user-agent': 'curl/8 (x)' } });

    expect(headers['x-request-id']).toBe(id);
    expect(headers['x-selfman-instance']).toBeUndefined();
    await expect
      .poll(() => place.accessLog)
      .toBe(
        `shop web GET / 200 ms client=127.0.0.1 host=shop.test instance=${instance} id=${id} bytes=36 agent="curl/8 (x)"\n`,
      );
  }
});

test('a request that ends its instance has an id and names that instance', async () => {
  const place = await before(await serve(crash));
  const { status, headers } = await ask(place.port, { method: 'POST' }, 'order');

  expect(status).toBe(502);
  await expect.poll(() => place.accessLog).toContain(`instance=web.1 peer=b id=${headers['x-request-id']} `);
});

test('HTTP/2 has the id, and an application may answer with its own', async () => {
  const place = await serve((_request, response) => response.setHeader('x-request-id', 'own').end('hello'));
  const stream = (await http2To(place)).request({ ...toShop, 'x-request-id': 'given' }).resume();

  expect((await once(stream, 'response'))[0]['x-request-id']).toBe('own');
  await expect.poll(() => place.accessLog).toContain('host=shop.test instance=web.1 id=given response-id=own bytes=5 ');
});

test('a client cannot forge a field, or command a terminal', async () => {
  // Only a release that awaits its migration answers to such a name.
  const place = await Place.start([await Instance.start(showId)], [{ hasUnknownNames: true }]);
  const headers = {
    host: 'shop.a id=1',
    'user-agent': `"\t\x9b${'a'.repeat(999)}`,
    'x-request-id': 'a instance=b',
  };
  const { text: id } = await ask(place.port, { path: '/"', headers });

  expect(id).toMatch(/^[\da-f-]{36}$/);
  await expect.poll(() => place.accessLog).toMatch(/^[ -~]{1,400}\n$/);
  expect(place.accessLog).toContain(String.raw`GET /\x22 200`);
  expect(place.accessLog).toContain(String.raw`host=shop.a\x20id=1 instance=web.1 id=${id} bytes=36 agent="\x22\x09`);
});
