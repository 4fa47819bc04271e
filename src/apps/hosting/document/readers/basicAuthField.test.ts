import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseAppFile } from '../appFile.ts';
import { planSchema } from '../planSchema.ts';

const hash = '$2y$05$abcdefghijklmnopqrstuuDsb8u2.M3Dg5e4uYYnE3zd1spQBb8Ba';
const users = 'basic_auth: { a: { secret: A } }';
const parse = (settings: string, name = 'web') => parseAppFile(`services: { ${name}: { ${settings} } }`);
const problemsOf = (...input: Parameters<typeof parse>): string => JSON.stringify(parse(...input).error ?? []);

test('users have a secret or a hash, and the instances get neither', () => {
  const [service] = parse(`static: ., basic_auth: { a: { secret: A }, b: "${hash}" }`).value.services;

  expect(service).toMatchObject({
    secrets: [],
    basicAuth: [
      { name: 'a', secret: 'A' },
      { name: 'b', hash },
    ],
  });
});

test.each([
  'hunter2',
  '[a:hunter2]',
  '{}',
  '{ a: hunter2 }',
  '{ a: { password: hunter2 } }',
  '{ "a:hunter2": { secret: A } }',
  '{ a: "{SHA}hunter2hunter2hunter2hunter2=" }',
  `{ a: "${hash.replace('05', '15')}" }`,
])('%s is refused, and not quoted', (value) => {
  const problems = problemsOf(`command: x, basic_auth: ${value}`);

  expect(problems).toContain('basic_auth');
  expect(problems).not.toContain('hunter2');
});

test.each([
  ['image: a, port: 3000, tcp: ["8000:3000"]', 'public port 8000'],
  ['image: a, port: 3000, tcp: ["9000:9000"]', 'public port 9000'],
  ['image: a, port: 3000, tcp: ["8443:443"]', 'public port 8443'],
  ['image: a, port: 22, tcp: ["2222:22"]', 'public port 2222'],
  ['image: a, port: 3000, tcp: ["2222:22"]', '[]'],
])('%s has the problems %s', (settings, problem) => {
  expect(problemsOf(`${settings}, ${users}`)).toContain(problem);
});

test('a service without requests has no password', () => {
  expect(problemsOf(`command: x, ${users}`, 'worker')).toContain('gets no HTTP requests');
});

test('any users are refused, or reach a peer without loss', async () => {
  const value = fc.oneof(fc.constant(hash), fc.record({ secret: fc.constantFrom('A', '', 'a b') }), fc.jsonValue());
  const property = fc.property(fc.dictionary(fc.string(), value, { maxKeys: 2 }), (group) => {
    const parsed = parse(`command: x, basic_auth: ${JSON.stringify(group)}`);
    if (!parsed.ok) return;

    expect(planSchema.parse(parsed.value).services[0].basicAuth).toHaveLength(Object.keys(group).length);
  });

  await fc.assert(property, { seed: 1 });
});
