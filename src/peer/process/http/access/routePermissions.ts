import { fullRange, keyAfter, prefixRange } from '../../../../base/index.ts';
import type { Permission } from '../../../../gateway/index.ts';
import { keyOfText } from '../keyText.ts';
import { pageFiles } from '../pageFiles.ts';

/** Returns the permission that a request needs, from its query parameters. */
type Rule = (query: (name: string) => string | undefined) => Permission;

const read: Rule = () => ({ role: 'read' });
const operate: Rule = () => ({ role: 'operate' });
const admin: Rule = () => ({ role: 'admin' });
/** For responses that name keys of any user, and for requests that run code or replace data. */
const withAllKeys =
  (role: Permission['role']): Rule =>
  () => ({ role, keys: fullRange });
const withPrefix =
  (role: Permission['role']): Rule =>
  (query) => ({ role, keys: prefixRange(keyOfText(query('prefix') ?? '')) });
const operateAtKey: Rule = (query) => {
  const from = keyOfText(query('key') ?? '');
  return { role: 'operate', keys: { from, to: keyAfter(from) } };
};

/** The permission of each route. `open` routes need no login: they say one word, to load balancers. */
export const routeRules: Readonly<Record<string, Rule | 'open'>> = {
  'GET /health': 'open',
  'GET /ready': 'open',
  ...Object.fromEntries(Object.keys(pageFiles).map((path) => [`GET ${path}`, read])),
  'GET /status': read,
  'GET /metrics': read,
  'GET /replicas': read,
  'GET /policy': read,
  'GET /loops': read,
  'GET /loads': read,
  'GET /recover': read,
  'GET /apps': read,
  'GET /certificates': read,
  'GET /watch': withPrefix('read'),
  'GET /decisions': withAllKeys('read'),
  'GET /why-not': withAllKeys('read'),

  'GET /apps/:name/logs': operate,
  'GET /apps/:name/:id/log': operate,
  'POST /apps/:name/start': operate,
  'POST /apps/:name/stop': operate,
  'POST /apps/:name/restart': operate,
  'POST /apps/:name/scale': operate,
  'PUT /certificates': operate,
  'PUT /certificates/:domain': operate,
  'DELETE /certificates/:domain': operate,
  'POST /hold': operate,
  'POST /resume': operate,
  'POST /leave': operate,
  'POST /split': operateAtKey,
  'POST /merge': operateAtKey,
  'POST /move': operateAtKey,
  'POST /lead': operateAtKey,
  'POST /replicas': withPrefix('operate'),
  'GET /backup': withAllKeys('operate'),
  'GET /components': withAllKeys('operate'),
  'PUT /policy': withAllKeys('operate'),
  'PUT /apps/:name': withAllKeys('operate'),
  'DELETE /apps/:name': withAllKeys('operate'),
  'POST /apps/:name/rollback': withAllKeys('operate'),
  'POST /apps/:name/secrets': withAllKeys('operate'),
  'POST /apps/:name/run': withAllKeys('operate'),
  'POST /apps/:name/input': withAllKeys('operate'),

  'GET /audit': admin,
  'GET /authority': admin,
  'POST /authority': admin,
  'POST /components': admin,
  'POST /invitations': admin,
  'POST /expel': admin,
  'POST /recover': admin,
  'PUT /records': admin,
};

/** The rule of a route, given as `METHOD /path`. A route without an entry is for administrators; no route gives 404. */
export function ruleOf(route: string | undefined): Rule | 'open' {
  return route === undefined ? read : (routeRules[route] ?? admin);
}
