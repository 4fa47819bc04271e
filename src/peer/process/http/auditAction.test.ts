import { expect, test } from 'vitest';
import { atParameter } from '../../../management/httpApi/index.ts';
import { operations } from '../operations/index.ts';
import { actionOf, parametersIn } from './auditAction.ts';

test('each audited operation has an action, which shows only parameters that it has', () => {
  for (const { route, action, input = {}, isUnaudited, isAuditedRead, isForwardable } of operations) {
    const isAudited = route.startsWith('GET') ? isAuditedRead === true : isUnaudited !== true;
    expect(action !== undefined, route).toBe(isAudited);

    const inPath = route.split('/').flatMap((part) => (part.startsWith(':') ? [part.slice(1)] : []));
    const known = [...inPath, ...Object.keys(input), ...(isForwardable ? [atParameter] : [])];
    const shown = parametersIn(action ?? '');

    expect(known, route).toEqual(expect.arrayContaining([...shown]));
    expect(
      shown.filter((name) => ['key', 'prefix', 'value', 'command', 'words'].includes(name)),
      route,
    ).toEqual([]);
  }
});

test.each([
  ['POST /apps/:name/restart', '/apps/shop/restart', '', 'restart shop'],
  ['POST /apps/:name/restart', '/apps/shop/restart', 'service=web&name=x', 'restart the service web of shop'],
  ['DELETE /apps/:name', '/apps/shop', 'forget=1', 'remove shop for good'],
  ['POST /expel', '/expel', '', 'expel the peer (missing)'],
  ['POST /expel', '/expel', 'peer=[{peer}]$1', 'expel the peer [{peer}]$1'],
  ['POST /expel', '/expel', `peer=${'x'.repeat(300)}`, `expel the peer ${'x'.repeat(200)}`],
])('an action has the values of its request (%#)', (route, path, search, action) => {
  const operation = operations.find((one) => one.route === route)!;
  const query = new URLSearchParams(search);

  expect(actionOf(operation, path, (name) => query.get(name) ?? undefined)).toBe(action);
});
