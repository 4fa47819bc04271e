import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { AlertStateFile } from './alertState.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-alerts-'));
const file = join(folder, 'alerts.json');
afterAll(() => rmSync(folder, { recursive: true }));

test('the file of 5f65bcea is read, and keeps its fields beside those of further receivers', async () => {
  const firing = [{ id: 'backup', text: 'Failed.', since: '1970-01-01T00:00:00.007Z' }];
  const released = { webhook: 'https://example.org/a', firing };
  writeFileSync(file, JSON.stringify(released));

  const webhook = new AlertStateFile(file).read().get('webhook')!;
  expect(webhook).toMatchObject({ url: released.webhook, accepted: [{ id: 'backup', cause: 'Failed.', sinceMs: 7 }] });

  const state = new Map(Object.entries({ webhook, slack: webhook }));
  await new AlertStateFile(file).write(state);
  expect(new AlertStateFile(file).read()).toEqual(state);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject(released);
});

test.each(['', '{"webh', 'null', '{"webhook":1,"firing":[null,{"id":2}]}'])('the damaged file %j is empty', (text) => {
  writeFileSync(file, text);
  expect(new AlertStateFile(file).read()).toEqual(new Map());
});
