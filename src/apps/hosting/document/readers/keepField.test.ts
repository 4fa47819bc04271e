import { expect, test } from 'vitest';
import { parseAppFile } from '../appFile.ts';

const parse = (...services: string[]) => parseAppFile(`services:\n  ${services.join('\n  ')}\n`);

test('a database and a kept folder take one line each', () => {
  const { services } = parse('db: { store: postgres }', 'files: { command: x, keep: ./data/, depends_on: [db] }').value;
  expect(services).toMatchObject([
    { kind: 'store', engine: 'postgres' },
    { keep: 'data', instances: { min: 1, max: 1 } },
  ]);
});

test.each([
  [['a: { command: x, keep: ../data }'], 'Use a folder inside the application'],
  [['a: { command: x, keep: /data }'], 'Use a folder inside the application'],
  [['a: { command: x, keep: . }'], 'Use a folder inside the application'],
  [['a: { command: x, keep: data, instances: 2 }'], 'A folder has one writer'],
  [['a: { static: public, keep: data }'], 'Only a service with a command'],
  [['a: { command: x, keep: data }', 'b: { command: x, keep: data/b }'], 'keep the same folder'],
  [['a: { command: x, keep: [data, data/b] }'], 'contains another one'],
  [['a: { command: x, keep: [c, data] }', 'b: { command: x, keep: [d, data] }'], 'keep the same folder'],
  [['a: { command: x, keep: true }'], 'Use a folder inside the application'],
  [['a: { store: postgres, instances: 2 }'], 'Remove instances'],
  [['a: { store: mysql }'], 'Use redis or postgres'],
  [
    [
      'db: { store: postgres }',
      'a: { command: x, instances: 1-2, depends_on: [db], backlog: { keys: [k], per_instance: 1 } }',
    ],
    'read from a store',
  ],
])('%j is refused', (services, advice) => {
  expect(parse(...services).error.map(({ text }) => text)).toEqual([expect.stringContaining(advice)]);
});
