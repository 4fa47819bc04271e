import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readAlertState, writeAlertState } from './alertState.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-alerts-'));
const file = join(folder, 'alerts.json');
afterAll(() => rmSync(folder, { recursive: true }));

test('the state is read as it was written', () => {
  const state = { webhook: 'https://example.org/a', firing: [{ id: 'backup', text: 'Failed.', since: 'then' }] };
  writeAlertState(file, state);
  expect(readAlertState(file)).toEqual(state);
});

test.each(['', '{"webh', 'null', '{"webhook":1,"firing":[null,{"id":2}]}'])('the damaged file %j is empty', (text) => {
  writeFileSync(file, text);
  expect(readAlertState(file)).toEqual({ webhook: undefined, firing: [] });
});
