import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { success } from '../../../../foundation/base/index.ts';
import { expand, gatedSettingIn } from '../../index.ts';
import { parseAppFile } from '../appFile.ts';
import { serviceFields } from '../fields.ts';
import { planSchema } from '../planSchema.ts';
import type { ComposeRequest } from './composeModel.ts';
import { readCompose } from './composePlan.ts';
import type { ProjectFolder } from './projectFolder.ts';

type Files = Readonly<Record<string, string>>;

function outcomeOf(text: string, others: Files = {}, request: Partial<ComposeRequest> = {}) {
  const files = new Map(Object.entries({ 'compose.yaml': text, ...others }));
  const project: ProjectFolder = {
    locate: (path) =>
      /^(\/|\.\.)/.test(path)
        ? undefined
        : { path, kind: files.has(path) ? 'file' : path === '.' ? 'folder' : 'missing' },
    read: (path) => success(files.get(path)!),
    isHidden: () => false,
    isDeployed: () => true,
    hashOf: () => '0',
    hide() {},
    add() {},
    addContext() {},
  };

  return readCompose({
    project,
    files: [],
    envFiles: [],
    profiles: [],
    shell: new Map(),
    setup: { secrets: [] },
    domains: [],
    givenName: undefined,
    folderName: 'My_Shop',
    ...request,
  });
}

function read(...input: Parameters<typeof outcomeOf>) {
  const { plan, ...outcome } = outcomeOf(...input);
  if (!plan.ok) throw new Error(plan.error.map(({ file, line, text }) => `${file}:${line}: ${text}`).join('\n'));

  const { services } = planSchema.parse(plan.value.file);
  const textOf = (template: string): string => {
    const text = expand(template, (name) => plan.value.values[name] ?? `<${name}>`);
    return text.ok ? text.value : text.error;
  };
  const variables = Object.entries(services[0]!.environment).map(([name, template]) => [name, textOf(template)]);

  return { ...outcome, services, first: services[0]!, environment: Object.fromEntries(variables) };
}

const web = (keys: string): string => `services:\n  web: { image: a, ${keys} }\n`;

test('names, dependencies and a shared build', () => {
  const text = `${web('links: ["My_Worker:jobs"], volumes_from: ["My_Worker:ro"]')}  My_Worker: { image: a, build: ., volumes: [/data], restart: always }`;
  const { name, services } = read(text, { Dockerfile: 'FROM scratch' });

  expect(name).toBe('my-shop');
  expect(services).toMatchObject([
    {
      container: {
        source: { kind: 'build' },
        waitsFor: [{ service: 'my-worker' }],
        mounts: [{ name: 'my-worker_data', isReadOnly: true }],
      },
    },
    { name: 'my-worker', aliases: ['My_Worker', 'jobs'], container: { mayComplete: undefined } },
  ]);
});

test('a project without a usable name is refused', () => {
  expect(() => read(web(''), {}, { folderName: 'магазин' })).toThrow('Use --name');
});

test('an override file merges, replaces and resets', () => {
  const base = web('command: [a], user: x, ports: ["81:80"], environment: [A=1, B=1, C=1], volumes: ["/host:/data"]');
  const override = web(
    'command: [b], user: !reset null, ports: !override ["82:80"], environment: { B: 2, C: }, volumes: ["v:/data"]',
  );
  const { first, environment } = read(base, { 'compose.override.yaml': override });

  expect(environment).toEqual({ A: '1', B: '2' });
  expect(first).toMatchObject({
    publicPorts: [{ published: 82 }],
    container: { command: ['b'], mounts: [{ name: 'v' }] },
  });
  expect(first.container).not.toHaveProperty('user');
});

test('included and extended files have their own folders and variables', () => {
  const files = {
    'sub/compose.yaml': web('extends: { file: ../base/all.yaml, service: web }, environment: [A]'),
    'sub/.env': 'A=included',
    'base/all.yaml': web('env_file: own.env'),
    'base/own.env': 'B=extended',
  };
  expect(read('include: [sub/compose.yaml]', files).environment).toEqual({ A: 'included', B: 'extended' });
});

test('files of variables have the syntax of Compose', () => {
  const text = `# comment\r\nexport A=a#b # c\nB="$A\\n\\$A" # d\nC='$A\nit\\'s'\nD: e\nE=\n`;
  expect(read(web('env_file: v'), { v: text }).environment).toEqual({
    A: 'a#b',
    B: 'a#b\n$A',
    C: "$A\nit's",
    D: 'e',
    E: '',
  });
  expect(() => read(web('env_file: v'), { v: 'A=1\nB="open' })).toThrow('v:2: Invalid line');
});

test('the shell wins over .env, and both over secrets. A missing value gets a warning', () => {
  const request = { shell: new Map([['A', 'shell']]), setup: { secrets: ['A', 'B', 'C'] } };
  const { environment, warnings } = read(web('environment: [X=$A $B $C $D]'), { '.env': 'A=file\nB=file' }, request);

  expect(environment).toEqual({ X: 'shell file <C> ' });
  expect(warnings).toEqual([expect.stringContaining('compose.yaml:2: warning: D is not set')]);
});

test('a local value arrives unchanged, and the plan does not depend on it', async () => {
  const text = `${web('environment: [P, Q=$$$P], command: [$P], healthcheck: { test: $P }, secrets: [s]')}secrets: { s: { environment: P } }`;
  const withValue = (value: string) => read(text, {}, { shell: new Map([['P', value]]) });

  const property = fc.property(fc.string({ minLength: 1 }), (value) => {
    expect(withValue(value).environment).toEqual({ P: value, Q: `$${value}` });
    expect(withValue(value).services).toEqual(withValue('other').services);
  });
  await fc.assert(property, { seed: 1 });
});

test('all problems are listed, each with its line', () => {
  const keys = [
    'privileged: true',
    'imagee: a',
    'ports: ["53:53/sctp"]',
    'volumes: ["/etc:/e"]',
    'env_file: ../x',
    'depends_on: [web]',
  ];
  const { plan } = outcomeOf(['services:\n  web:', 'image: a', ...keys].join('\n    '));

  expect(plan).toMatchObject({ error: keys.map((_, index) => ({ line: 4 + index })) });
});

test.each(['include: [compose.yaml]', web('extends: web'), 'services: &a { web: *a }'])(
  'the cycle in %j is refused',
  (text) => expect(() => read(text)).toThrow(/cycle|anchors/),
);

test.each([
  ['"2222:22", "3001:3000"', 3000, [2222, 3001]],
  ['"1883:1883", "9001:9001"', undefined, [1883, 9001]],
  ['"127.0.0.1:81:80", "15432:5432", "9229:9229"', undefined, undefined],
  ['80, "7000-7001:8000-8001"', 80, [7000, 7001]],
])('the ports %s', (ports, httpPort, published) => {
  const { first } = read(web(`ports: [${ports}]`));

  expect([first.path, first.container!.port]).toEqual([httpPort ? '/' : '', httpPort]);
  expect(first.publicPorts?.map((port) => port.published)).toEqual(published);
});

test.each([
  [
    'postgres:15.4-alpine, volumes: ["./pg:/var/lib/postgresql/data"]',
    { version: 15, owner: { database: 'postgres' } },
  ],
  ['redis:7, command: --save 60 1 --requirepass x', { engine: 'redis', password: 'x' }],
  ['redis, x-selfman: { store: true }', { password: '' }],
])('%s is a candidate for a managed store', (keys, replacement) => {
  expect(read(`services: { db: { image: ${keys}, environment: [POSTGRES_PASSWORD=x] } }`).first).toMatchObject({
    replacement,
  });
});

test.each([
  'postgres',
  'postgis/postgis:15, command: -c work_mem=8MB',
  'pgvector/pgvector:pg17, volumes: ["./init:/docker-entrypoint-initdb.d"]',
  'registry.example.org/db, environment: [POSTGRES_DB=a], volumes: ["v:/var/lib/postgresql"]',
])('%s can be managed only in its image', (keys) => {
  const { first } = read(`services: { db: { image: ${keys} } }`);

  expect([first.mayBeDatabase, first.replacement]).toEqual([true, undefined]);
});

test.each([
  ['postgres:12', 'older than version 13'],
  ['postgres:15, volumes: ["v:/backups"]', 'it mounts'],
  ['postgres:15, tmpfs: /var/lib/postgresql/data', 'it mounts'],
  ['postgres:15, command: -c wal_level=logical', 'command'],
  ['postgres:15, environment: [PGPORT=5433]', 'PGPORT'],
  ['redis:8', 'modules'],
  ['redis:7, command: redis-server --maxmemory 1gb', '--maxmemory'],
  ['redis:7, volumes: ["v:/data"] }, b: { image: a, volumes: ["v:/v"]', 'shares a volume'],
])('%s stays a container', (keys, reason) => {
  const { first, notes } = read(`services: { db: { image: ${keys} } }`);

  expect(first.replacement ?? first.mayBeDatabase).toBeUndefined();
  expect(notes.join()).toContain(reason);
});

test('a UDP port is published beside the same one for TCP, and once', () => {
  const { first } = read(web('ports: ["53:53", "53:53/udp", "127.0.0.1:54:54/udp"], expose: [40000/udp]'));

  expect(first.container.udpPorts).toEqual([{ target: 53, published: 53 }, { target: 54 }, { target: 40_000 }]);
  expect(() => read(web('ports: ["53:53/udp", "53:54/udp"]'))).toThrow('53/udp is published twice');
});

test.each([
  ['[inner]', true, undefined],
  ['[inner, default]', undefined, 1],
])('the networks %s', (names, isInternal, count) => {
  const { first } = read(`${web(`networks: ${names}, ports: ["81:80"]`)}networks: { inner: { internal: true } }`);

  expect([first.container.isInternal, first.publicPorts?.length]).toEqual([isInternal, count]);
});

test.each([
  ['[front]', '[back]', ['cache'], ['web']],
  ['[front]', '[back, front]', undefined, undefined],
  ['[front]', '[renamed]', undefined, undefined],
  ['[]', '[back]', ['cache'], ['web']],
])('CONT-3: services in the networks %s and %s', (ofWeb, ofCache, ...apart) => {
  const { plan } = outcomeOf(`services:
  web: { image: a, networks: ${ofWeb} }
  cache: { image: b, networks: ${ofCache} }
networks: { front: { name: public }, renamed: { name: public }, back: {} }`);

  expect(planSchema.parse(plan.value.file).services.map(({ container }) => container.apartFrom)).toEqual(apart);
});

test('any value of any key gives problems, or a plan that the peers accept', async () => {
  const anyOf = (words: string) => fc.constantFrom(...words.split(/\s+/));
  const anyKey =
    anyOf(`build command entrypoint environment env_file healthcheck ports expose volumes tmpfs secrets configs user
    ulimits deploy scale mem_limit cpus networks links extends depends_on volumes_from extra_hosts hostname profiles labels x-selfman`);
  const innerKey = anyOf(
    'test retries type source target path replicas nofile aliases args tcp port store s constructor',
  );
  const anyScalar = fc.oneof(
    anyOf('a s . / /a a:/b .:/c 80:80 $S $U a=$S $S=a bind volume 1s 0 -1 2 1.5 " CMD'),
    fc.constantFrom('', null, true, 70_000),
  );
  const nested = (inner: fc.Arbitrary<unknown>) =>
    fc.oneof(anyScalar, fc.array(inner, { maxLength: 2 }), fc.dictionary(innerKey, inner, { maxKeys: 3 }));

  const property = fc.property(fc.dictionary(anyKey, nested(nested(anyScalar)), { minKeys: 1, maxKeys: 2 }), (keys) => {
    const text = JSON.stringify({ services: { web: { image: 'a', ...keys } }, secrets: { s: { environment: 'S' } } });
    const { plan } = outcomeOf(
      text,
      { Dockerfile: '' },
      { setup: { secrets: ['S'], remembered: { followsHints: true } } },
    );

    if (plan.ok) planSchema.parse(plan.value.file);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});

test('x-selfman sets rate limits and a body size', () => {
  const { first } = read(
    web('ports: ["80:80"], x-selfman: { max_body_size: 1m, rate_limits: { POST /login: 5/min } }'),
  );
  const rates = [{ method: 'POST', path: '/login', requests: 5, periodMs: 60_000 }];
  expect(first).toMatchObject({ bodyBytesMax: 2 ** 20, rates });

  expect(() => read(web('x-selfman: { port: 80, rate_limits: { /login: 5 } }'))).toThrow('Use a rate such as');
  expect(() => read(web('x-selfman: { max_body_size: 1m }'))).toThrow('gets no HTTP requests');
});

test.each([
  ...Object.entries(serviceFields).flatMap(([name, row]) => (row.isInCompose ? [[name, row.example]] : [])),
  ['domains', 'Shop.Example.org'],
  ['start_timeout', '2 min'],
])('%s: %s means the same in x-selfman as in selfman.yaml', (name, text) => {
  const own = parseAppFile(web(`${name}: ${text}`)).value.services[0];
  const hidden = name === 'basic_auth' ? ', tcp: []' : '';
  const { first } = read(web(`ports: ["80:80"], x-selfman: { ${name}: ${text}${hidden} }`));

  for (const field of Object.keys(serviceFields[name]!.stored)) expect([first[field]]).toMatchObject([own[field]]);
});

test('an invalid domain is named as it is written, without the value of its variable', () => {
  expect(() => read(web('x-selfman: { domains: [example.org, $SITE] }'), { '.env': 'SITE=a:b' })).toThrow(
    'Invalid domain in service web: $SITE. Use host names',
  );
});

test('a non-breaking space is named instead of the syntax error that it causes', () => {
  const problem = { file: 'compose.yaml', line: 1, column: 6, text: expect.stringContaining('non-breaking') };

  expect(outcomeOf(`name:\u00a0shop\n${web('')}`).plan.error).toEqual([problem]);
});

test.each([
  ['services:\n  web:\n    image:\u00a0a\n', 'compose.yaml:3: This is a non-breaking'],
  [web('ports: [\u201c80\u201d]'), 'compose.yaml:2: This is a curly quote'],
  ['include: [other.yaml]', 'other.yaml:2: This is a non-breaking'],
])('the lookalike in %j is named', (text, problem) => {
  expect(() => read(text, { 'other.yaml': 'services:\n  a:\u00a0b\n  c: d' })).toThrow(problem);
});

test.each(['domains', 'tcp'])('an empty variable does not remove the %s of a service', (name) => {
  expect(() => read(web(`x-selfman: { ${name}: $VALUE }`), { '.env': 'VALUE=' })).toThrow(name);
});

test('an entry without a value stays unset, and gets no warning', () => {
  const { environment, warnings } = read(web('environment: [DATABASE_URL, MODE]'), { '.env': 'MODE=fast' });

  expect(environment).toEqual({ MODE: 'fast' });
  expect(warnings).toEqual([]);
});

test.each([
  ['POSTGRES_PASSWORD=', 1],
  ['POSTGRES_PASSWORD', 1],
  ['POSTGRES_PASSWORD=, POSTGRES_HOST_AUTH_METHOD=trust', 0],
  ['POSTGRES_PASSWORD_FILE=/run/secrets/a', 0],
  ['POSTGRES_PASSWORD=$KNOWN', 0],
])('PostgreSQL with %s gets %i warnings of an empty password', (variables, count) => {
  const text = `services: { db: { image: "pgvector/pgvector:pg16", environment: [${variables}] } }`;
  const { notes } = read(text, {}, { setup: { secrets: ['KNOWN'] } });

  expect(notes.filter((note) => note.includes('POSTGRES_PASSWORD of db is empty'))).toHaveLength(count);
});

test.each([
  ['x-selfman: { slep: 30 s }\nservices: { web: { image: a } }', 'Did you mean sleep?'],
  ['x-selfman: { port: 80 }\nservices: { web: { image: a } }', 'port belongs in x-selfman of a service.'],
  ['services: { web: { image: a, x-selfman: { sleep: 30 s } } }', 'sleep belongs in x-selfman at the top of the file.'],
])('a misplaced key of x-selfman gets advice: %j', (text, advice) => {
  expect(JSON.stringify(outcomeOf(text).plan.error)).toContain(advice);
});

test('the settings of the resolver are merged, and empty entries are left out', () => {
  const text = web('dns: 203.0.113.1, dns_search: ., dns_opt: ["ndots:2", use-vc, "$UNSET"]');
  const override = { 'compose.override.yaml': web('dns: ["2001:db8::1", 203.0.113.1]') };
  const { container } = read(text, override).first;

  expect(container).toMatchObject({
    nameServers: ['203.0.113.1', '2001:db8::1'],
    resolverOptions: ['ndots:2', 'use-vc'],
  });
  expect(container.searchDomains).toBeUndefined();
  expect(read(web('dns_search: example.org')).first.container.searchDomains).toEqual(['example.org']);
});

test.each([
  ['dns: dns.example.org', 'IP addresses'],
  ['dns: ["203.0.113.1:53"]', 'without ports'],
  ['dns_search: "a\\nnameserver 203.0.113.1"', 'domains such as'],
  ['dns_opt: ["ndots:2 rotate"]', 'one for each entry'],
  [`dns: [${Array.from({ length: 17 }, (_, at) => `203.0.113.${at}`)}]`, 'at most 16'],
  ['ports: ["10000-11024:10000-11024"]', 'at most 1024'],
  ['ports: ["10000-10999/udp", "20000-20999/udp"]', 'at most 1024'],
  [`ports: [${Array(9).fill('"10000-10999"')}]`, 'at most 1024'],
  ['x-selfman: { tcp: ["1-65535"] }', 'at most 1024'],
])('%s is refused', (keys, problem) => {
  expect(() => read(web(keys))).toThrow(problem);
});

test('a range whose ports open on demand gets no HTTP requests', () => {
  const { first } = read(web('ports: ["21:21", "21100-21110:21100-21110"]'));

  expect([first.path, first.container.port, first.publicPorts.length]).toEqual(['', undefined, 12]);
});

test('ranges of 1,000 ports are published, and a hidden one gets one note', () => {
  const range = '30000-30999:40000-40999';
  const { first } = read(web(`ports: ["80:80", "${range}", "${range}/udp"]`));
  expect([first.publicPorts.length, first.container.udpPorts.length]).toEqual([1_001, 1_000]);

  const hidden = `ports: ["127.0.0.1:${range}"]`;
  expect(read(web(hidden)).notes.filter((note) => note.includes('not published'))).toEqual([
    expect.stringContaining(`tcp: ["${range}"]`),
  ]);
  expect(read(web(`${hidden}, x-selfman: { tcp: ["${range}"] }`)).first.publicPorts).toEqual(
    first.publicPorts.slice(1),
  );
});

test('the options of a volume driver are accepted only if they are empty', () => {
  const withOptions = (options: string) =>
    read(`${web('volumes: ["data:/a"]')}volumes: { data: { driver_opts: ${options} } }`);

  for (const options of ['{}', 'null', '{ type: "", o: null, device: "$UNSET" }'])
    expect(withOptions(options).first.container.mounts).toHaveLength(1);
  expect(() => withOptions('{ type: nfs, device: "" }')).toThrow('driver_opts is not supported');
});

test('BUILD-1: the secrets of a build come from files, variables and the application, and stay out of the plan', () => {
  const text = `services:
  web:
    build: { context: ., secrets: [key, { source: token, target: npm }, api-key] }
secrets:
  key: { file: key.pem }
  token: { environment: TOKEN }
  api-key: { external: true }`;
  const files = { Dockerfile: 'FROM scratch', 'key.pem': 'first $line\nsecond\n', '.env': 'TOKEN=from-env' };

  const { file, values } = outcomeOf(text, files, { setup: { secrets: ['api_key'] } }).plan.value;
  const { secrets } = planSchema.parse(file).services[0]!.container!.source;
  const given = Object.entries(secrets).map(([id, one]) => [
    id,
    expand(one, (name) => values[name] ?? `<${name}>`).value,
  ]);

  expect(Object.fromEntries(given)).toEqual({ key: files['key.pem'], npm: 'from-env', 'api-key': '<api_key>' });
  expect(JSON.stringify(file)).not.toMatch(/second|from-env/);
  expect(gatedSettingIn(file)).toBe('a build with secrets');
  expect(() => read(text, files)).toThrow('api_key has no value. Set it in .env, or with selfman secrets set.');
  expect(() => read(web('build: { secrets: [other] }'), files)).toThrow('other is not defined');
});

test('a misspelled x-selfman is refused, because its password would be lost', () => {
  expect(() => read(web('x-self-man: { basic_auth: { a: { secret: B } } }'))).toThrow('Write x-selfman');
});

test('a label guards a service from a label_file too', () => {
  const text = web('label_file: web.labels, x-selfman: { domains: example.org }');
  const rule = 'traefik.http.routers.a.rule=Host(`example.org`)';
  const guarded = `${rule}\ntraefik.http.routers.a.middlewares=login@file`;

  expect(() => read(text, { 'web.labels': guarded })).toThrow('web would be open to everyone');
  expect(read(text, { 'web.labels': rule }).first.domains).toEqual(['example.org']);
});

test('an image that is meant to be local is not pulled', () => {
  const built = read(web('pull_policy: never, build: .'), { Dockerfile: 'FROM scratch' });

  expect(() => read(web('pull_policy: never'))).toThrow('remove pull_policy');
  expect(built.first.container!.source.kind).toBe('build');
  expect(read(web('pull_policy: always')).first.container!.source.kind).toBe('registry');
});

const withNetworkOption = (option: string): string =>
  `${web('ports: ["81:80", "0.0.0.0:82:90"]')}networks: { default: { driver_opts: { com.docker.network.${option} } } }`;

test('a network that binds ports to one address keeps them closed', () => {
  const { first } = read(withNetworkOption('bridge.host_binding_ipv4: 127.0.0.1'));

  expect(first.publicPorts).toMatchObject([{ published: 82 }]);
});

test('an option that protects a network is refused, and another one is ignored', () => {
  expect(() => read(withNetworkOption('bridge.enable_icc: "false"'))).toThrow('a network of its own');
  expect(() => read(withNetworkOption('bridge.enable_ip_masquerade: 0'))).toThrow('internal: true');
  expect(read(withNetworkOption('driver.mtu: 1400')).notes.join()).toContain('mtu is ignored');
});
