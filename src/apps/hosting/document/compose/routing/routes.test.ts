import { expect, test } from 'vitest';
import { success } from '../../../../../foundation/base/index.ts';
import { expand } from '../../../index.ts';
import { publicPortsOf } from '../../../service/index.ts';
import { withAddedDomain, withoutDomain } from '../../domainChanges.ts';
import { parseDomainOption } from '../../givenDomains.ts';
import { planSchema } from '../../planSchema.ts';
import { readCompose } from '../composePlan.ts';

const ofNewApp = { secrets: [], remembered: { followsHints: true } };
const withBase = { ...ofNewApp, baseDomain: 'example.org' };
const rule = 'traefik.http.routers.a.rule: "Host(`own.example.org`)"';
const ruleWithPath = (host) => `traefik.http.routers.b.rule: "Host(\`${host}.example.org\`) && PathPrefix(\`/hook\`)"`;
const portLabel = (protocol, name, port) => `traefik.${protocol}.services.${name}.loadbalancer.server.port: ${port}`;

const planOf = (...input) => read(...input).file;

function read(services: string, options: string[] = [], setup = ofNewApp) {
  const project = {
    locate: (path) => (path.startsWith('/') ? undefined : { path, kind: path === 'compose.yaml' ? 'file' : 'missing' }),
    read: () => success(`services: { ${services} }`),
    hide() {},
  };
  const domains = options.map((text) => parseDomainOption(text).value);

  const { plan, notes } = readCompose({
    project,
    files: [],
    envFiles: [],
    profiles: [],
    shell: new Map(),
    folderName: 'shop',
    setup,
    domains,
  });
  if (!plan.ok) throw new Error(plan.error[0].text);

  return { ...plan.value, notes };
}

function routesOf(...input) {
  const served = planOf(...input).services.filter(({ path }) => path !== '');

  return served.flatMap(({ name, domains, path, container, extraAddresses = [] }) => [
    `${domains}${path} ${name}:${container.tlsPort ?? container.port}`,
    ...extraAddresses.map((one) => `${one.domain}${one.path} ${name}:${one.port ?? container.port}`),
  ]);
}

test.each([
  ['a: { image: a, ports: ["127.0.0.1:3000:3000"] }', 'example.org', 'example.org/ a:3000'],
  ['worker: { image: a, expose: [80] }, b: { image: a, expose: [80] }', 'example.org', 'example.org/ b:80'],
  ['a: { image: a, ports: [80] }, my_b: { image: b }', 'my_b=example.org:81', 'example.org/ my-b:81'],
  ['a: { image: caddy, ports: ["80:80", "443:443"] }', 'example.org', 'example.org/ a:443'],
  ['a: { image: caddy, ports: ["80:80", "443:443"] }', 'example.org:80', 'example.org/ a:80'],
])('%s with --domain %s serves %s, also in its next release', (services, option, route) => {
  const { remembered } = planOf(services, [option]);

  expect(routesOf(services, [option])).toEqual([route]);
  expect(routesOf(services, [], { secrets: [], remembered })).toEqual([route]);
});

test.each([
  ['ports: ["3000:3000"]', ['shop.example.org/ a:3000']],
  [`expose: [81], labels: { ${rule} }`, ['own.example.org/ a:81']],
  ['ports: ["127.0.0.1:3000:3000"]', []],
  [`labels: { ${rule}, traefik.http.routers.a.middlewares: login@file }`, []],
  ['labels: { caddy: example.org, caddy.basicauth.me: x }', []],
  ['labels: { caddy: example.org, caddy.tls.client_auth.mode: require }', []],
  ['expose: [81], labels: { caddy: "localhost:8081" }', []],
  ['expose: [81], labels: { caddy: example.org/pub* }', []],
  [`expose: [81], labels: { ${rule.replace('own.example.org', 'db.localhost')} }`, []],
  [`ports: [81], labels: { ${rule.replace('own.example.org', 'db.localhost')} }`, ['shop.example.org/ a:81']],
  [`expose: [81], labels: { ${rule}, traefik.enable: "False" }`, []],
  [
    `expose: [81], labels: { ${rule}, ${ruleWithPath('hooks')} }`,
    ['own.example.org/ a:81', 'hooks.example.org/hook a:81'],
  ],
  [`expose: [81], labels: { ${rule}, ${ruleWithPath('own')} }`, ['own.example.org/ a:81']],
  [`labels: { ${rule}, ${portLabel('http', 'a', 9001)}, ${portLabel('http', 'b', 9000)} }`, []],
  [`labels: { ${rule}, ${portLabel('tcp', 'a', 22)}, ${portLabel('http', 'b', 81)} }`, ['own.example.org/ a:81']],
  ['ports: ["127.0.0.1:81:81"], environment: { SERVICE_URL_USERS: "http://users" }', []],
  ['expose: [81], environment: [SERVICE_URL_A, SERVICE_URL_METRICS_2112]', ['shop.example.org/ a:81']],
])('with a domain in the policy, %s serves %j', (keys, routes) => {
  expect(routesOf(`a: { image: a, ${keys} }`, [], withBase)).toEqual(routes);
});

test.each([
  [
    'SERVICE_URL_API_80=/api',
    '$SERVICE_URL_API $SERVICE_FQDN_API',
    'https://shop.example.org/api shop.example.org/api',
  ],
  ['SERVICE_URL_API', `\${SERVICE_URL_API:-http://api}`, 'https://shop.example.org'],
  ['OTHER=', `\${SERVICE_URL_AUTH:-http://auth} \${SERVICE_USER_ID:-1000}`, 'http://auth 1000'],
  ['OTHER=$SERVICE_USER_DB', `\${SERVICE_USER_DB:-me}`, 'generated'],
  ['OTHER=', `\${SERVICE_PASSWORD_DB:-known}`, 'generated'],
])('beside %s, %s becomes %s', (other, text, expected) => {
  const { file, values } = read(
    `a: { image: a, ports: [80], environment: ["SEEN=${text}", "${other}"] }`,
    [],
    withBase,
  );

  expect(expand(file.services[0].environment.SEEN, (name) => values[name] ?? 'generated').value).toBe(expected);
});

test.each([
  ['image: a', 1],
  ['image: a, x-selfman: { tcp: [] }', 0],
  ['image: memcached', 0],
])('with %s, %i UDP ports are published', (keys, count) => {
  expect(publicPortsOf(planOf(`a: { ${keys}, ports: ["53:53/udp"] }`).services[0])).toHaveLength(count);
});

test('a dash in the variable of a site gets a warning', () => {
  const { notes } = read(`a: { image: a, environment: ["SEEN=\${SERVICE_FQDN_MY-WEB_80}"] }`);

  expect(notes).toContainEqual(expect.stringContaining('the dash begins a default value'));
});

test('an application of an earlier version follows no label', () => {
  expect(routesOf(`a: { image: a, ports: [80], labels: { ${rule} } }`, [], { secrets: [], remembered: {} })).toEqual([
    '/ a:80',
  ]);
});

test('the same options give the same routes again, and a service with a login is not the main one', () => {
  const services = `a: { image: a, expose: [81], labels: { ${rule}, traefik.http.routers.a.middlewares: login }, x-selfman: { basic_auth: { b: { secret: B } } } }, b: { image: b, ports: [80] }`;
  const options = ['a=admin.example.org', 'example.org'];
  const { remembered } = planOf(services, options);

  expect(routesOf(services, options, { secrets: [], remembered })).toEqual([
    'admin.example.org/ a:81',
    'example.org/ b:80',
  ]);
});

test.each(['b', 'db'])('a domain for %s, which has no HTTP, is refused', (name) => {
  const plan = () => planOf('a: { image: a }, db: { image: postgres }', [`${name}=example.org`]);

  expect(plan).toThrow('the services for HTTP are a.');
});

test('options do without the host, but never without the network of another container', () => {
  const setup = { secrets: [], remembered: { hasPathsAsVolumes: true, dropsPrivileges: true } };
  const containerOf = (keys) => planOf(`a: { image: a, ${keys} }`, [], setup).services[0].container;

  expect(containerOf('privileged: true, cap_drop: [ALL], cap_add: [SYS_ADMIN, CHOWN]').capabilities).toEqual(['CHOWN']);
  expect(containerOf('volumes: ["/srv/a:/a", "/run/dbus:/b"]').mounts).toMatchObject([
    { kind: 'volume', name: 'host.srv.a' },
  ]);
  expect(() => containerOf('network_mode: "service:vpn"')).toThrow('not supported');
});

test('a note names the port 443 that a plain port takes away', () => {
  const { file, notes } = read('a: { image: a, ports: ["80:80", "81:81", "443:443"] }', ['a=example.org:81']);

  expect(file.services[0].publicPorts.map(({ published }) => published)).toEqual([80, 81]);
  expect(notes).toEqual([expect.stringContaining('port 443 of a is not published')]);
});

test('a note says how the port is chosen if the file names none', () => {
  expect(read('a: { image: a }', ['example.org']).notes).toEqual([
    expect.stringMatching(/only port that its image declares.*--domain a=example\.org:PORT$/),
  ]);
  expect(read('a: { image: a }', ['a=example.org:8123']).notes).toEqual([]);
});

test.each([
  ['"53:53/udp"', 1],
  ['"53:53/tcp", "53:53/udp"', 1],
  ['"127.0.0.1:53:53/udp"', 0],
  ['"5353:53/udp"', 0],
])('the ports %s get %i warnings of an open resolver', (ports, count) => {
  const { notes } = read(`a: { image: a, ports: [${ports}] }`);

  expect(notes.filter((note) => note.includes('open resolver'))).toHaveLength(count);
});

test('the Docker socket is refused, or dropped with a warning', () => {
  const services = 'a: { image: a, ports: ["80:80"], volumes: ["/var/run/docker.sock:/a"] }';
  const { file, notes } = read(services, [], { secrets: [], remembered: { dropsPrivileges: true } });

  expect(() => read(services)).toThrow(/Docker socket.*--drop-privileges/);
  expect(file.services[0].container.mounts).toEqual([]);
  expect(notes).toEqual([expect.stringContaining('warning: a runs without the Docker socket')]);
});

test.each([
  ['image: a, ports: ["3000:3000"]', 'public port 3000 of a would bypass basic_auth'],
  ['image: caddy, ports: ["80:80", "443:443"]', 'a ends TLS itself'],
  ['image: a, expose: [80], ports: ["443:443/udp"]', 'public port 443/udp'],
])('basic_auth is refused with %s, unless no port is published', (keys, problem) => {
  const users = 'basic_auth: { b: "$$apr1$$Qx7.tR2a$$0cyjA5i2UrS236mXkaJo91" }';
  const planWith = (own) => planOf(`a: { ${keys}, x-selfman: { ${own} } }`, ['example.org']);

  expect(() => planWith(users)).toThrow(problem);
  expect(planWith(`${users}, tcp: []`).services[0].basicAuth).toEqual([
    { name: 'b', hash: '$apr1$Qx7.tR2a$0cyjA5i2UrS236mXkaJo91' },
  ]);
});

const hash = '$apr1$Qx7.tR2a$0cyjA5i2UrS236mXkaJo91';
const escapedHash = hash.replaceAll('$', '$$$$');
const login = (option = 'users') => `traefik.http.middlewares.m.basicAuth.${option}: "Ann:${escapedHash}"`;
const usesLogin = `${rule}, traefik.http.routers.a.middlewares: m@docker`;
const labelled = (labels, keys = '') => `a: { image: a, expose: [80], labels: { ${labels} }, ${keys} }`;

test.each([
  labelled(`${usesLogin}, ${login()}`),
  labelled(`${usesLogin}, ${login()}, ${rule.replace('.a.', '.plain.')}`),
  `${labelled(usesLogin)}, proxy: { image: b, labels: { ${login()} } }`,
  labelled(`caddy: own.example.org, caddy.basic_auth: "*", caddy.basic_auth.Ann: "${escapedHash}"`),
])('the login in %s becomes basic_auth (GUARD-1)', (services) => {
  for (const options of [[], ['example.org']])
    expect(planOf(services, options).services[0]).toMatchObject({ path: '/', basicAuth: [{ name: 'Ann', hash }] });
});

test.each([
  usesLogin,
  `${usesLogin}, ${login('usersFile')}`,
  `${usesLogin}, traefik.http.middlewares.m.basicauth.users: "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g="`,
  `${usesLogin}, traefik.http.middlewares.m.ipallowlist.sourcerange: 10.0.0.0/8`,
  `${usesLogin}, ${login()}, ${ruleWithPath('own')}`,
  `${rule}, traefik.http.routers.a.middlewares: "m, sso@file", ${login()}`,
  `caddy: own.example.org, caddy.basicauth: /admin/*, caddy.basicauth.ann: "${escapedHash}"`,
])('a service with %s is refused, until its file has a password or opens it (GUARD-1)', (labels) => {
  const planWith = (own) => planOf(labelled(labels, `x-selfman: { ${own} }`), ['example.org']).services[0];

  expect(() => planWith('')).toThrow(/open to everyone.*basic_auth.*public: true/);
  expect(() => planOf(labelled(labels, 'x-selfman: { domains: [example.org] }'))).toThrow('open to everyone');
  expect(planWith('basic_auth: { b: { secret: B } }').basicAuth).toEqual([{ name: 'b', secret: 'B' }]);
  expect(planWith('public: true').basicAuth).toBeUndefined();
});

test('a middleware of an entry point guards all routers (GUARD-1)', () => {
  const proxy = 'proxy: { image: b, command: [--entryPoints.web.http.middlewares=sso@file] }';

  expect(() => planOf(`${labelled(rule)}, ${proxy}`, ['a=example.org'])).toThrow('cannot apply --entryPoints.web');
});

const twoServices = 'a: { image: a, expose: [80] }, b: { image: b, expose: [90] }';
const after = ({ remembered }) => ({ secrets: [], remembered });

test.each([
  ['a=s3.test:9000 a=ui.test:9001', 's3.test/ a:9000, ui.test/ a:9001'],
  ['a=s3.test a=ui.test:9001', 's3.test/ a:80, ui.test/ a:9001'],
  ['a=s3.test:9000 a=www.test', 's3.test,www.test/ a:9000'],
  ['a=x.test:81 a=y.test a=z.test:83 a=x.test:82', 'x.test,y.test/ a:82, z.test/ a:83'],
  ['a=x.test b=x.test:4000/Live/', 'x.test/ a:80, x.test/Live b:4000'],
  ['a=x.test/ b=x.test/live:4000 b=x.test/feed', 'x.test/ a:80, x.test/live b:4000, x.test/feed b:4000'],
  ['a=x.test:3012/ws a=x.test', 'x.test/ a:80, x.test/ws a:3012'],
])('--domain %s serves %s, at once or one by one', (line, routes) => {
  const options = line.split(' ');
  const atOnce = planOf(twoServices, options);
  const oneByOne = options.reduce((plan, one) => planOf(twoServices, [one], after(plan)), ofNewApp);

  for (const plan of [atOnce, oneByOne].map((one) => planSchema.parse(JSON.parse(JSON.stringify(one))))) {
    expect(routesOf(twoServices, [], after(plan)).join(', ')).toBe(routes);
    expect(routesOf(twoServices, options, after(plan)).join(', ')).toBe(routes);
    expect(plan.services).toMatchObject(JSON.parse(JSON.stringify(atOnce.services)));
  }
});

test('the port that an earlier version has remembered for one name holds for all', () => {
  const domains = [
    { service: 'a', domain: 'x.test' },
    { service: 'a', domain: 'y.test', port: 81 },
  ];

  for (const options of [[], ['a=x.test', 'a=y.test:81']])
    expect(routesOf(twoServices, options, after({ remembered: { domains } }))).toEqual(['x.test,y.test/ a:81']);
});

test('domains add and remove keep the paths and ports, also for the next deployment', () => {
  const plan = planOf(twoServices, ['a=x.test:81', 'a=ui.test:82', 'b=x.test:91/live']);
  const routesAfter = ({ value }) => routesOf(twoServices, [], after(value)).join(', ');

  expect(routesAfter(withAddedDomain(plan, 'y.test'))).toBe(
    'x.test,y.test/ a:81, ui.test/ a:82, x.test,y.test/live b:91',
  );
  expect(routesAfter(withoutDomain(plan, 'ui.test'))).toBe('x.test/ a:81, x.test/live b:91');
  expect(withoutDomain(plan, 'ui.test').value.services[0].extraAddresses).toBeUndefined();
});

test.each([
  'x.test/a*',
  'x.test/a?b',
  'x.test/a b',
  'x.test/../a',
  'x.test//',
  'x.test:1/a:2',
  'x.test/a:0',
  'https://x.test',
])('--domain %s is refused', (text) => expect(parseDomainOption(text).ok).toBe(false));

test('two services cannot have one path', () => {
  expect(() => planOf(twoServices, ['a=x.test', 'a=x.test/b', 'b=x.test/b'])).toThrow('x.test/b');
});

const router = (name, text, port) =>
  `traefik.http.routers.${name}.rule: "${text}", traefik.http.routers.${name}.service: ${name}, ${portLabel('http', name, port)}`;
const twoRouters = `${router('s3', 'Host(`s3.test`)', 9000)}, ${router('ui', 'Host(`ui.test`)', 9001)}`;

test.each([
  [twoRouters, 's3.test/ a:9000, ui.test/ a:9001'],
  [`${twoRouters}, traefik.http.routers.ui.middlewares: login@file`, ''],
  [`${twoRouters}, ${router('c', 'Host(`ui.test`)', 9002)}`, ''],
  [`${twoRouters}, ${router('c', 'PathPrefix(`/c`)', 9002)}`, ''],
  [router('a', 'Host(`x.test`) && (PathPrefix(`/a`) || PathPrefix(`/b`))', 81), 'x.test/a a:81, x.test/b a:81'],
  [
    router('a', 'Host(`x.test`) && PathPrefix(`/a`) || Host(`y.test`) && PathPrefix(`/b`)', 81),
    'x.test/a a:81, y.test/b a:81',
  ],
  [router('a', 'Host(`x.test`) && PathPrefix(`/a`) || PathPrefix(`/b`)', 81), ''],
  [
    'caddy_0: s3.test, caddy_0.reverse_proxy: "{{upstreams 9000}}", caddy_1: ui.test, caddy_1.reverse_proxy: "{{upstreams 9001}}"',
    's3.test/ a:9000, ui.test/ a:9001',
  ],
  [
    'caddy: x.test, caddy.reverse_proxy_0: "/ws* {{upstreams 82}}", caddy.reverse_proxy_1: "{{upstreams 81}}"',
    'x.test/ a:81, x.test/ws a:82',
  ],
  ['caddy: x.test, caddy.reverse_proxy: "@lan {{upstreams 81}}"', ''],
])('the labels %s serve "%s"', (labels, routes) => {
  expect(routesOf(`a: { image: a, labels: { ${labels} } }`).join(', ')).toBe(routes);
});

test('a name gets its port from the labels, and the variable of a site its name from the port', () => {
  expect(routesOf(`a: { image: a, labels: { ${twoRouters} } }`, ['ui.test'])).toEqual(['ui.test/ a:9001']);

  const sites = 'a: { image: a, environment: [SERVICE_URL_S3_9000, SERVICE_URL_UI_9001, SEEN=$SERVICE_URL_UI] }';
  const { file, values, notes } = read(sites, ['s3.test', 'ui.test:9001']);

  expect(expand(file.services[0].environment.SEEN, (name) => values[name]).value).toBe('https://ui.test');
  expect(notes.join()).not.toContain('gets no requests');
});

test('a proxy with its own TLS can have a name for a plain port, and a path below its name is refused', () => {
  const services = 'a: { image: caddy, ports: ["80:80", "443:443"] }, b: { image: b, expose: [90] }';

  expect(routesOf(services, ['x.test', 'ui.test:81'])).toEqual(['x.test/ a:443', 'ui.test/ a:81']);
  expect(() => planOf(services, ['x.test', 'b=x.test/b'])).toThrow('--domain a=x.test:PORT');
  expect(routesOf(services, ['a=x.test:80', 'b=x.test/b'])).toEqual(['x.test/ a:80', 'x.test/b b:90']);
});

test('a proxy without its Docker socket gets no requests, and leaves its ports to the ingress', () => {
  const socket = 'volumes: ["/var/run/docker.sock:/var/run/docker.sock"]';
  const proxy = 'proxy: { image: traefik, ports: ["80:80", "443:443"]';
  const labelled = `web: { image: a, labels: { ${router('w', 'Host(`x.test`)', 81)} } }, api: { image: a, labels: { ${router('a', 'Host(`y.test`)', 82)} } }`;
  const setup = { secrets: [], remembered: { followsHints: true, dropsPrivileges: true } };

  for (const services of [
    `${proxy}, ${socket} }, ${labelled}`,
    `${proxy} }, relay: { image: a, ${socket} }, ${labelled}`,
  ]) {
    for (const options of [[], ['x.test'], ['y.test']])
      expect(routesOf(services, options, setup)).toEqual(['x.test/ web:81', 'y.test/ api:82']);

    expect(planOf(services, [], setup).services[0].publicPorts).toBeUndefined();
    expect(read(services, ['proxy=z.test'], setup).notes.join()).toContain(
      'warning: proxy gets the requests for z.test',
    );
  }

  // Without labels, it has its routes from a file.
  expect(routesOf(`${proxy}, ${socket} }, web: { image: a }`, ['x.test'], setup)).toEqual(['x.test/ proxy:443']);
});
