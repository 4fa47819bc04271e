import { expect, test } from 'vitest';
import { containerService } from '../../../../test/fixtures/rigs/containerService.ts';
import { admissionPagesOf, damageIn, pagesOf } from './pages.ts';

const page = (url, service = 'web') => ({ service, url });
const read = (url, status, type = 'text/html', end = url) => ({ ...page(url), reply: { url: end, status, type } });

test('each path counts once, after the first page of each public service', () => {
  const release = { services: [containerService('web'), containerService('db')] };
  const served = [page('/items/1'), page('/items/2'), page('/?x=1'), page('/', 'db'), page('/a', 'gone')];

  expect(pagesOf(release, served)).toEqual([page('/'), page('/items/1')]);
});

test('production reads no URL again that may stand for an action', () => {
  const urls = ['/', '/logout?token=a', '/unsubscribe/5f2c', '/api/v2/items'];

  expect(admissionPagesOf(urls.map((url) => page(url))).map(({ url }) => url)).toEqual(['/', '/api/v2/items']);
});

test.each([
  [read('/a', 200), 500, '/a of web gets status 500 in place of 200'],
  [read('/a', 401), undefined, '/a of web gets no whole response in place of 401'],
  [read('/items/7?key=secret', 200), 404, '/items/* of web gets status 404 in place of 200'],
  [read('/api/items', 200, 'application/json'), 403, '/api/items of web gets status 403 in place of 200'],
  [read('/app.3f2a.js', 200, 'text/javascript'), 404, undefined],
  [read('/data/3f2a/a.json', 200, 'application/json'), 404, undefined],
  [read('/a', 200), 429, undefined],
  [read('/a', 401), 404, undefined],
  [read('/a', 500), 500, undefined],
])('after %j the status %s is the damage %j', (before, status, damage) => {
  expect(damageIn([before], [read(before.url, status)])).toBe(damage);
});

test('a release that sends all pages to its installer has broken them', () => {
  const before = [read('/', 200), read('/about', 200), read('/logo.png', 200, 'image/png')];
  const after = [read('/', 200, 'text/html', '/install'), read('/about', 200, 'text/html', '/install'), before[2]];

  expect(damageIn(before, after)).toBe('all pages now lead to /install');
  expect(damageIn(after, after)).toBeUndefined();
});
