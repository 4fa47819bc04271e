import { expect, test } from 'vitest';
import { put } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, orThrow } from '../../../foundation/base/index.ts';
import { newApp } from '../app.ts';
import { parseAppFile } from '../document/index.ts';
import { BacklogScaler, Backlogs } from './backlog.ts';

const fileWith = (fields: string): string =>
  `services:\n  mailer: { command: x, ${fields} }\n  data: { store: redis }\n`;
const valid = 'depends_on: [data], instances: 1-8, backlog: { keys: [waiting, größe, missing], per_instance: 50 }';

test('lists and numbers in the store of the service are added, and anything else makes the backlog unknown', () => {
  const cell = new LoggedState();
  const { services } = orThrow(parseAppFile(fileWith(valid)));
  const apps = [{ ...newApp('mail'), live: 1, releases: [{ number: 1, services }] }];
  const backlogs = new Backlogs((command, done) => done(cell.read(command)));
  const prefix = 'selfman:store:mail.data:';
  const does = { kind: 'push', values: ['a', 'b'].map(bytesOfText), atEnd: true, whenPresent: false };
  cell.run({ kind: 'collectionEdit', key: `${prefix}waiting`, of: 'list', does });
  cell.run(put('waiting', '1000'));
  const found = ['40', '-5', 'many'].map((value, i) => {
    cell.run(put(prefix + Buffer.from('größe').toString('latin1'), value));
    return backlogs.measure(apps, 3_000 * i).get('mail mailer');
  });
  expect(found).toEqual([42, 2, undefined]);
});

test('instances are added at once, and removed a minute after they were last needed', () => {
  const scaler = new BacklogScaler(0, 3);
  const backlogs = [
    [0, 0],
    [5, 3_000],
    [10, 120],
    [64, 0],
    [66, 0],
    [71, 0],
  ];
  const counts = backlogs.map(([second, backlog]) => scaler.choose(1_000 * second, backlog, 50, { min: 1, max: 8 }));
  expect(counts).toEqual([3, 8, 8, 8, 3, 1]);
});

test.each([
  [valid.replace('depends_on: [data], ', ''), 'is read from a store'],
  [valid.replace('1-8', '3'), 'needs a range'],
  [`${valid}, goal: 250 ms`, 'has a goal and a backlog'],
  [valid.replace('50', '0'), 'Invalid per_instance in the backlog of mailer'],
  [valid.replace(/keys: .*\], /, ''), 'has no keys'],
  [valid.replace(/{ keys.*/, 'waiting'), 'Expected a group in the backlog of mailer'],
])('%s is refused', (fields, problem) => {
  expect(parseAppFile(fileWith(fields))).toMatchObject({ error: [{ text: expect.stringContaining(problem) }] });
});
