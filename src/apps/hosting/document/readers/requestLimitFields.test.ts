import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseAppFile } from '../appFile.ts';
import { planSchema } from '../planSchema.ts';

const parse = (fields: string, name = 'web') => parseAppFile(`services:\n  ${name}: { command: x, ${fields} }\n`);

test.each([
  ['10 per minute', 60_000],
  ['10/min', 60_000],
  ['10r/s', 1_000],
  ['10 requests per 15 min', 900_000],
])('the rate %s reaches the peer', (text, periodMs) => {
  const { services } = planSchema.parse(parse(`max_body_size: 1 KB, rate_limits: { post /login: ${text} }`).value);
  const rates = [{ method: 'POST', path: '/login', requests: 10, periodMs }];
  expect(services).toMatchObject([{ bodyBytesMax: 1_024, rates }]);
});

test.each([
  ['max_body_size: 10', 'Use a size with a unit'],
  ['rate_limits: 10/s', 'paths with their rates'],
  ['rate_limits: { login: 1/s }', 'Use a path such as'],
  ['rate_limits: { PSOT /login: 1/s }', 'one of GET'],
  ['rate_limits: { /api/*: 1/s }', 'without a pattern'],
  ['rate_limits: { /login: 10 }', 'Use a rate such as'],
  ['rate_limits: { /login: 0/s }', 'Use a rate such as'],
  ['rate_limits: { get /a: 1/s, GET /a: 2/s }', 'has a rate already'],
  ['path: /api, rate_limits: { /login: 1/s }', 'Write the whole path'],
])('%s is refused', (fields, advice) => {
  expect(JSON.stringify(parse(fields).error)).toContain(advice);
});

test('a service without clients has no limits', () => {
  expect(JSON.stringify(parse('max_body_size: 1 MB', 'worker').error)).toContain('gets no HTTP requests');
});

test('any rate is refused, or gives a plan that the peer accepts', async () => {
  const textOf = (...words: string[]) => fc.oneof({ arbitrary: fc.constantFrom(...words), weight: 4 }, fc.string());
  const parts = fc.tuple(
    textOf('/', 'GET /a'),
    fc.nat(2_000_000),
    textOf('/', ' per '),
    textOf('s', '1.5 h', '2 d', 'ms'),
  );

  const isConsistent = ([subject, ...rate]: readonly unknown[]): boolean => {
    const file = parse(`rate_limits: { ${JSON.stringify(subject)}: ${JSON.stringify(rate.join(''))} }`);
    return !file.ok || planSchema.safeParse(file.value).success;
  };
  await fc.assert(fc.property(parts, isConsistent), { seed: 1 });
});
