import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { textOfProblem } from '../../../management/autopilot/document/index.ts';
import type { ServiceKind } from '../service/index.ts';
import { parseAppFile } from './appFile.ts';
import { appFields, jobFields, serviceFields } from './fields.ts';
import { planSchema } from './planSchema.ts';

/** Names with their values as YAML. */
type Settings = Readonly<Record<string, string>>;

const smallest: Readonly<Record<ServiceKind, Settings>> = {
  process: { command: 'x' },
  container: { image: 'x' },
  static: { static: 'x' },
  redis: { store: 'redis' },
  postgres: { store: 'postgres' },
};
const stores = { db: '{ store: postgres }', cache: '{ store: redis }' };
const files = { has: () => true, read: () => 'FROM x' };

function groupOf(settings: Settings): string {
  const pairs = Object.entries(settings).map(([name, text]) => `${name}: ${text}`);
  return `{ ${pairs.join(', ')} }`;
}

function parseService(settings: Settings, name = 'web') {
  return parseAppFile(`services: ${groupOf({ [name]: groupOf(settings), ...stores })}`, files);
}

function examplesOf(table: Readonly<Record<string, { readonly example: string }>>): Settings {
  return Object.fromEntries(Object.entries(table).map(([name, { example }]) => [name, example]));
}

test.each(Object.entries(serviceFields))('the example of %s reaches a peer without loss', (name, row) => {
  const needs: Record<string, Settings> = {
    dockerfile: {},
    backlog: { command: 'x', instances: '1-2', depends_on: 'cache' },
  };
  const others = needs[name] ?? smallest[row.kinds[0]!];
  const { value } = parseService({ ...others, [name]: row.example });

  expect(value.warnings).toEqual([]);
  expect(value).not.toEqual(parseService(others).value);
  expect(planSchema.parse(value).services).toEqual(value.services);
});

test('the examples of the application and of a job reach a peer without loss', () => {
  const parts = { services: groupOf(stores), jobs: groupOf({ report: groupOf(examplesOf(jobFields)) }) };

  for (const settings of [examplesOf(appFields), parts]) {
    const { value } = parseAppFile(groupOf(settings));
    expect(planSchema.parse(value)).toEqual({ ...value, name: undefined, build: undefined, warnings: undefined });
  }
});

test.each(Object.keys(smallest) as ServiceKind[])('%s accepts no setting of another kind in silence', (kind) => {
  const foreign = Object.entries(serviceFields).filter(
    ([name, { kinds }]) => !kinds.includes(kind) && !['image', 'dockerfile'].includes(name),
  );

  for (const [name, { example }] of foreign) {
    const parsed = parseService({ ...smallest[kind], [name]: example });
    if (parsed.ok) expect(parsed.value.warnings).toMatchObject([{ text: expect.stringContaining(`${name} has no`) }]);
  }
});

test.each([
  [{ store: 'redis', instances: '3' }, 'instances has no effect, because a is a Redis store'],
  [{ store: 'redis', memory: '1G' }, 'memory has no effect, because a is a Redis store'],
  [{ command: 'x', check: '/up' }, 'check has no effect, because a has no path and no domains'],
  [{ command: 'x', check: '/up', tcp: '1883' }, 'check has no effect, because a does not speak HTTP'],
])('%j deploys with a warning', (settings, text) => {
  expect(parseService(settings, 'a').value.warnings).toMatchObject([{ text: `${text}. Remove it` }]);
});

test.each([
  [
    'domains: [example.org, "http://example.org"]',
    'line 4, column 28: Invalid domain in service web: http://example.org.',
  ],
  [`secrets: ${'A'.repeat(257)}`, 'line 4, column 14: Invalid secrets in service web. Use at most 256 characters'],
  ['domains: "*.example.org"', 'Wildcards are not supported'],
  ['domains: a_b.example.org', 'underscore'],
  ['domains: bücher.example.org', 'Punycode'],
  ['x-selfman: { path: /a }', 'x-selfman has no effect'],
  ['environment: *nope', '*nope names no anchor'],
])('problem %# names its setting and its place', (line, problem) => {
  const { error } = parseAppFile(`services:\n  web:\n    command: x\n    ${line}`);

  expect(error.map(textOfProblem)).toEqual([expect.stringContaining(problem)]);
});

test('a peer accepts each file that the client accepts, and each refusal names the setting', async () => {
  const word = fc.constantFrom('a', 'A', '/a', '../a', 'db', '1', '0', '1s');
  const times = fc.constantFrom(1, 2, 51, 257, 1_001);
  const text = fc.oneof(
    fc.tuple(word, times).map(([one, count]) => one.repeat(count)),
    fc.tuple(word, times).map(([one, count]) => `"${Array(count).fill(one).join()}"`),
    fc.constantFrom(...Object.values(examplesOf(serviceFields))),
    fc.jsonValue({ maxDepth: 1 }).map((value) => JSON.stringify(value)),
  );
  const setting = fc.constantFrom(
    ...Object.entries(serviceFields).flatMap(([name, { kinds }]) => kinds.map((kind) => ({ name, kind }))),
  );

  // Messages about one entry of these settings name that entry.
  const subjects: Settings = {
    domains: 'domain',
    depends_on: 'depends.on',
    rate_limits: 'rate.limit',
    settings: 'set',
    tcp: 'tcp|Port',
  };

  const property = fc.property(setting, text, ({ name, kind }, value) => {
    const parsed = parseService({ ...smallest[kind], [name]: value });

    if (parsed.ok) expect(planSchema.safeParse(parsed.value).error).toBeUndefined();
    else expect(parsed.error.map(textOfProblem).join()).toMatch(new RegExp(subjects[name] ?? name));
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});

test.each([
  ['services: { web: { command: x, environment: { PORT: 3000 } } }', 'PORT hides the port'],
  ['services: { web: { static: ./nope } }', 'There is no folder nope'],
  ['jobs: { report: { command: x, schedule: "0 0 30 2 *" } }', 'report never runs'],
])('%s deploys with a warning', (file, text) => {
  expect(parseAppFile(file).value.warnings).toMatchObject([{ text: expect.stringContaining(text) }]);
});

test('each problem of a schedule without quotes asks for them', () => {
  const { error } = parseAppFile('jobs:\n  report:\n    command: x\n    schedule: */5 * * * *');

  expect(error.map(textOfProblem)).toEqual(Array(2).fill(expect.stringContaining('the value in quotes')));
});
