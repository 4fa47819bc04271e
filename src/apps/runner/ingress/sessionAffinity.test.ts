import { randomBytes } from 'node:crypto';
import type { OutgoingHttpHeaders } from 'node:http';
import { expect, test } from 'vitest';
import { ask, Instance, Place, route, say } from '../../../../test/fixtures/rigs/ingressRig.ts';
import type { Route } from '../../hosting/index.ts';
import { affinityKeyOf, SessionTable } from './sessionAffinity.ts';

/** Starts an instance that responds with its ID, and keeps sessions as Engine.IO does. */
async function instance(id: string, release = 1): Promise<Instance> {
  const sessions = new Set<string>();
  const started = await Instance.start((request, response) => {
    const { pathname, searchParams } = new URL(request.url!, 'http://shop.test');
    const session = searchParams.get('sid');
    if (pathname === '/login') response.setHeader('set-cookie', 'session=1');
    if (pathname === '/logo') response.setHeader('cache-control', 'public, max-age=60');
    if (session !== null) {
      response.writeHead(sessions.has(session) ? 200 : 400).end(id);
      return;
    }
    if (!searchParams.has('EIO')) {
      response.end(id);
      return;
    }
    const sid = randomBytes(15).toString('base64url');
    sessions.add(sid);
    response.end(`0${JSON.stringify({ sid, id })}`);
  }, release);
  started.affinityKey = affinityKeyOf('shop', id);
  return started;
}

/** Peers that know each other, each with instances such as `web.1`, or `new.1` for the second release. */
async function peers(ids: readonly (readonly string[])[], settings: Partial<Route> = {}): Promise<readonly Place[]> {
  const releaseOf = (id: string): number => (id.startsWith('new') ? 2 : 1);
  const places = await Promise.all(
    ids.map(async (own) => Place.start(await Promise.all(own.map((id) => instance(id, releaseOf(id)))))),
  );
  const all = places.map(({ relay }, i) => {
    const instances = ids[i]!.map((id) => ({ id, release: releaseOf(id) }));
    return { peer: relay, relay, instances, releases: [...new Set(instances.map(({ release }) => release))] };
  });
  for (const place of places)
    place.follow([{ ...route, ...settings, others: all.filter(({ relay }) => relay !== place.relay) }]);
  return places;
}

/** Returns a function that sends requests with a cookie jar. */
function client(headers: OutgoingHttpHeaders = { 'user-agent': 'Mozilla/5.0' }) {
  const jar = new Map<string, string>();
  return async ({ port }: Place, path = '/'): Promise<string> => {
    const response = await ask(port, { path, headers: { ...headers, cookie: [...jar.values()].join('; ') } });
    for (const cookie of response.headers['set-cookie'] ?? []) jar.set(cookie.split('=')[0]!, cookie.split(';')[0]!);
    return response.text;
  };
}

const times = <T>(count: number, act: () => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, act));

test('browsers spread over all instances, and each stays with its own through every ingress', async () => {
  const places = await peers([['web.1'], ['web.2', 'web.3'], []]);
  const seen = new Set<string>();
  for (let i = 0; i < 200 && seen.size < 3; i++) {
    const get = client();
    const first = await get(places[0]!);
    for (const place of places) expect(await get(place)).toBe(first);
    seen.add(first);
  }
  expect(seen.size).toBe(3);
});

test('other clients get a cookie only with a session, and no response for shared caches has one', async () => {
  const [, entry] = await peers([['web.1', 'web.2'], []]);
  const get = client({});
  expect(new Set(await times(40, () => get(entry!))).size).toBe(2);
  const first = await get(entry!, '/login');
  expect(new Set(await times(20, () => get(entry!)))).toEqual(new Set([first]));
  const { headers } = await ask(entry!.port, { path: '/logo', headers: { 'user-agent': 'Mozilla/5.0' } });
  expect(headers['set-cookie']).toBeUndefined();
});

test('a browser whose instance drains moves to another one, and stays there', async () => {
  const ids = ['web.1', 'web.2', 'web.3'];
  const [home, entry] = await peers([ids, []]);
  const get = client();
  const first = await get(entry!);
  Object.assign(home!.instances[ids.indexOf(first)]!, { isReady: false, isEnding: true });
  const second = await get(entry!);
  expect(second).not.toBe(first);
  expect(new Set(await times(20, () => get(home!)))).toEqual(new Set([second]));
});

test.each([0, 1])(
  'a canary with the share %d gets that share of the browsers that have an instance',
  async (trialShare) => {
    const [entry] = await peers([['web.1'], ['web.2', 'new.1']], { canary: 2, canaryShare: trialShare });
    const headers = { cookie: `selfman-instance-web=${affinityKeyOf('shop', 'web.2')}` };
    expect((await ask(entry!.port, { headers })).text).toBe(trialShare === 1 ? 'new.1' : 'web.2');
  },
);

test('a Socket.IO client without cookies finds its session through every ingress, also during a canary', async () => {
  const places = await peers([['web.1'], ['web.2', 'web.3', 'new.1'], []], { canary: 2, canaryShare: 0.3 });
  const path = '/socket.io/?EIO=4&transport=polling';
  const seen = new Set<string>();
  for (let i = 0; i < 300 && seen.size < 4; i++) {
    const { sid, id } = JSON.parse((await ask(places[0]!.port, { path })).text.slice(1));
    for (const { port } of places) {
      expect(await ask(port, { path: `${path}&sid=${sid}`, method: 'POST' }, '40')).toMatchObject({
        status: 200,
        text: id,
      });
      const upgrade = ['Host: shop.test', 'Connection: Upgrade', 'Upgrade: websocket'];
      expect(await say(port, `GET /socket.io/?EIO=4&transport=websocket&sid=${sid} HTTP/1.1`, ...upgrade)).toContain(
        id,
      );
    }
    seen.add(id);
  }
  expect(seen.size).toBe(4);
  expect(await ask(places[2]!.port, { path: `${path}&sid=unknown` })).toMatchObject({ status: 400 });
});

test('a long poll does not count as a slow response', async () => {
  const [place] = await peers([['web.1']]);
  await times(30, () => ask(place!.port, { path: '/socket.io/?EIO=4&transport=polling&sid=any' }));
  const { requests, latencies } = place!.instances[0]!.tracker.figures;
  expect([requests, Math.max(...latencies)]).toEqual([30, 0]);
});

test('a full session table drops the session that was used least recently', () => {
  const table = new SessionTable<number>(2);
  table.set(route, 'a', 1);
  table.set(route, 'b', 2);
  table.get(route, 'a');
  table.set(route, 'c', 3);
  expect(['a', 'b', 'c'].map((session) => table.get(route, session))).toEqual([1, undefined, 3]);
});
