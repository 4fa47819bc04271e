import type { Role } from '../../src/gateway/index.ts';

/** The lowest role that may use a route, the keys that it needs, a query with `K` for a key, and the status it then gets. */
type Entry = readonly [role: Role | 'open', keys: 'none' | 'named' | 'all', query: string, status: number];

const page =
  '/ /base.css /page.css /page.js /apps.js /element.js /figures.js /labelSpacing.js /loadChart.js /loadHistory.js /loops.js /ring.js /table.js';

/** Requests that change nothing for good: most name an application or a peer that does not exist. */
export const httpRequests: Readonly<Record<string, Entry>> = {
  'GET /health': ['open', 'none', '', 200],
  'GET /ready': ['open', 'none', '', 200],
  ...Object.fromEntries(page.split(' ').map((path) => [`GET ${path}`, ['read', 'none', '', 200] as const])),
  'GET /status': ['read', 'none', 'all', 200],
  'GET /metrics': ['read', 'none', '', 200],
  'GET /replicas': ['read', 'none', '', 200],
  'GET /policy': ['read', 'none', '', 200],
  'GET /loops': ['read', 'none', '', 200],
  'GET /loads': ['read', 'none', '', 200],
  'GET /recover': ['read', 'none', 'cell=1', 400],
  'GET /apps': ['read', 'none', '', 200],
  'GET /certificates': ['read', 'none', '', 200],
  'GET /watch': ['read', 'named', 'prefix=K', 200],
  'GET /decisions': ['read', 'all', '', 200],
  'GET /why-not': ['read', 'all', 'do=split&cell=1', 200],
  'GET /apps/:name/logs': ['operate', 'none', '', 200],
  'GET /apps/:name/:id/log': ['operate', 'none', '', 404],
  'POST /apps/:name/start': ['operate', 'none', '', 400],
  'POST /apps/:name/stop': ['operate', 'none', '', 400],
  'POST /apps/:name/restart': ['operate', 'none', '', 400],
  'POST /apps/:name/scale': ['operate', 'none', '', 400],
  'PUT /certificates': ['operate', 'none', '', 400],
  'PUT /certificates/:domain': ['operate', 'none', '', 400],
  'POST /hold': ['operate', 'none', '', 200],
  'POST /resume': ['operate', 'none', 'loop=lead', 200],
  'POST /leave': ['operate', 'none', '', 409],
  'POST /split': ['operate', 'named', 'key=K', 200],
  'POST /merge': ['operate', 'named', 'key=Kz', 200],
  'POST /move': ['operate', 'named', 'key=K&from=a&to=nobody', 503],
  'POST /lead': ['operate', 'named', 'key=K&peer=a', 200],
  'POST /replicas': ['operate', 'named', 'prefix=K&n=2', 400],
  'GET /backup': ['operate', 'all', 'cell=1', 200],
  'GET /components': ['operate', 'all', '', 200],
  'PUT /policy': ['operate', 'all', 'check', 400],
  'PUT /apps/:name': ['operate', 'all', '', 400],
  'DELETE /apps/:name': ['operate', 'all', '', 400],
  'POST /apps/:name/rollback': ['operate', 'all', '', 400],
  'POST /apps/:name/secrets': ['operate', 'all', '', 400],
  'POST /apps/:name/run': ['operate', 'all', '', 400],
  'POST /apps/:name/input': ['operate', 'all', '', 404],
  'GET /audit': ['admin', 'none', '', 200],
  'GET /authority': ['admin', 'none', '', 200],
  'POST /authority': ['admin', 'none', '', 400],
  'POST /components': ['admin', 'none', '', 400],
  'POST /invitations': ['admin', 'none', '', 200],
  'POST /expel': ['admin', 'none', 'peer=nobody', 404],
  'POST /recover': ['admin', 'none', 'cell=1', 400],
  'PUT /records': ['admin', 'none', '', 400],
};
