import { expect, test } from 'vitest';
import { textOfProblem } from '../../../management/autopilot/document/index.ts';
import { domainsMax } from '../limits.ts';
import { parseAppFile } from './appFile.ts';
import { newService } from './defaults.ts';
import { planSchema } from './planSchema.ts';

const document = `
name: shop
services:
  web:
    command: node server.js
    domains: [shop.example.org]
    instances: 2-10
    goal: p99 < 250 ms
    check: /healthz
    depends_on: [api, data]
    environment: { LOG_LEVEL: info }
    secrets: [STRIPE_KEY]
    memory: 256M
    stop_grace_period: 30s
  api: { command: node api.js }
  docs: { static: ./public, path: /docs }
  data: { store: redis }
jobs:
  nightly: { command: node report.js, schedule: "0 3 * * *" }
release: node migrate.js
`;

function read(text: string): unknown {
  const parsed = parseAppFile(text);
  return parsed.ok ? parsed.value : parsed.error.map(textOfProblem);
}

test('a file describes services, jobs and what runs before a release', () => {
  expect(read(document)).toMatchObject({
    name: 'shop',
    prepare: 'node migrate.js',
    services: [
      {
        name: 'web',
        kind: 'program',
        path: '/',
        domains: ['shop.example.org'],
        instances: { min: 2, max: 10 },
        goalMs: 250,
        check: '/healthz',
        isCheckExplicit: true,
        uses: ['api', 'data'],
        environment: { LOG_LEVEL: 'info' },
        secrets: ['STRIPE_KEY'],
        memoryBytes: 256 * 2 ** 20,
        stopMs: 30_000,
      },
      { name: 'api', path: '', instances: { min: 1, max: 1 } },
      { name: 'docs', kind: 'files', folder: 'public', path: '/docs', instances: { min: 2, max: 2 } },
      { name: 'data', kind: 'store' },
    ],
    jobs: [{ name: 'nightly', schedule: '0 3 * * *' }],
  });
});

test('a file is read as people save it', () => {
  const saved = `\ufeff${document.replaceAll('\n', '\r\n')}`.replace('{ LOG_LEVEL: info }', '[LOG_LEVEL=info]');
  expect(read(saved)).toEqual(read(document));
});

test('all problems are found at once, each with its place and what to write', () => {
  const text = `
name: My Shop
servces:
services:
  web:
    comand: node server.js
    instances: two
    ports: node:20
    goal: fast
    depends_on: [dta]
  data: { store: redis }
  docs:
    static: ../secret
    path: docs
jobs:
  nightly: { command: node report.js, schedule: 0 25 * * * }
`;
  expect(read(text)).toEqual([
    'line 2, column 7: Invalid name: My Shop. Use small letters, digits and dashes, a letter first.',
    'line 3, column 1: Unknown field servces. Did you mean services?',
    'line 6, column 5: Unknown field comand in service web. Did you mean command?',
    'line 7, column 16: Invalid instances in service web: two. Use a number such as 3 or a range such as 2-10, from 1 to 100.',
    'line 8, column 5: Unknown field ports in service web. An instance gets its port in the variable PORT. Remove the line.',
    'line 9, column 11: Invalid goal in service web: fast. Use a time that 99 % of the answers keep, such as p99 < 250 ms.',
    'line 10, column 17: web depends on dta. Did you mean data?',
    'line 13, column 13: Invalid static in service docs: ../secret. Use a folder of the application, such as ./public.',
    'line 14, column 11: Invalid path in service docs: docs. Use a path such as /docs.',
    'line 16, column 49: Invalid schedule in job nightly: 0 25 * * *. Its hour 25 is not from 0 to 23.',
  ]);
});

test('a service or a job that is not indented is told where it belongs', () => {
  expect(read('services:\nweb:\n  command: npm start\njobs:\nnightly:\n  command: npm run report\n')).toEqual([
    'line 2, column 1: Unknown field web. Indent it below services.',
    'line 5, column 1: Unknown field nightly. Indent it below jobs.',
  ]);
  expect(read('services:\nweb:\ncommand: npm start\n')).toEqual([
    'line 2, column 1: Unknown field web. Indent it below services.',
    'line 3, column 1: Unknown field command. Use name, services, jobs, build, build_secrets, release, shell, references, copies, priority, sleep, min_healthy_time, without_points.',
  ]);
});

test.each([
  ['', /has no services/],
  ['services: nothing', /Invalid services: nothing/],
  ['- web', /Expected a group, not a list/],
  [
    'services:\n  web:\n    command: x\n    store: redis',
    /needs one of command, image, dockerfile, static and store, and has 2/,
  ],
  ['services: { a: { command: x, path: /x }, b: { command: y, path: /x } }', /serve the same path/],
  ['services:\n\tweb: x', /A tab/],
  ['\x89PNG\r\n\x1a\n', /./],
  ['['.repeat(30_000), /nested too deeply/],
])('invalid file %# is explained', (text, problem) => {
  expect((read(text) as string[]).join()).toMatch(problem);
});

test('a program that deploys cannot name folders outside of the application either', () => {
  const plan = (folder: string) => ({
    services: [{ ...newService('docs'), kind: 'files', folder }],
    jobs: [],
    prepare: '',
  });
  expect(['public', 'a/../..', '../../..', '/etc'].map((folder) => planSchema.safeParse(plan(folder)).success)).toEqual(
    [...[true, false, false, false]],
  );
});

test('merge keys work as in Compose files: own names win, then earlier groups', () => {
  const text = `
x-worker: &worker { command: node work.js, instances: 1, environment: &common { LEVEL: info, QUEUE: mail } }
x-large: &large { memory: 1G, instances: 4 }
services:
  mailer: *worker
  printer:
    environment: { QUEUE: print, <<: *common }
    <<: [*worker, *large]
`;
  const printer = { instances: { max: 1 }, memoryBytes: 2 ** 30, environment: { LEVEL: 'info', QUEUE: 'print' } };
  expect(read(text)).toMatchObject({ services: [{ environment: { QUEUE: 'mail' } }, printer] });
  expect(read('services: { web: &web { command: x, <<: *web } }')).toMatchObject({ services: [{ command: 'x' }] });
  expect(String(read('services: { web: { command: x, <<: text } }'))).toContain('Cannot merge text');
});

test('variables keep the spaces that YAML keeps', () => {
  const environmentOf = (text: string) => read(`services:\n  web:\n    command: x\n    environment: ${text}`);
  for (const text of ['{ SEPARATOR: " " }', '["SEPARATOR= "]'])
    expect(environmentOf(text)).toMatchObject({ services: [{ environment: { SEPARATOR: ' ' } }] });
  expect(environmentOf('\n      PEM: |\n        key\n')).toMatchObject({
    services: [{ environment: { PEM: 'key\n' } }],
  });
});

test('a service may take long to start, and a schedule is stored in a form that all versions know', () => {
  const text =
    'services: { web: { command: x, start_timeout: 10m } }\njobs: { a: { command: x, schedule: "@annually" } }';
  expect(read(text)).toMatchObject({ services: [{ startMs: 600_000 }], jobs: [{ schedule: '@yearly' }] });
});

test('a file with too many domains is refused, as a peer would refuse it', () => {
  const withDomains = (length: number) => {
    const domains = Array.from({ length }, (_, i) => `n${i}.example.org`);
    return parseAppFile(JSON.stringify({ services: { web: { command: 'serve', domains } } }));
  };

  expect(withDomains(domainsMax).ok).toBe(true);
  expect(
    withDomains(domainsMax + 1)
      .error.map(textOfProblem)
      .join(),
  ).toContain('Too many domains');
});

test('sleep gets a warning if no visitor could end it, and advice inside a service', () => {
  const warningsOf = (services) => parseAppFile(`sleep: 5 min\nservices: ${services}`).value.warnings;

  expect(warningsOf('{ mailer: { command: node mail.js }, sorter: { command: node sort.js } }')).toMatchObject([
    { line: 1, text: expect.stringContaining('no visitor wakes') },
  ]);
  expect(warningsOf('{ web: { command: node server.js } }')).toEqual([]);
  expect(parseAppFile('services: { web: { command: a, sleep: 5 min } }').error[0].text).toContain('top of the file');
});
