import { expect, test } from 'vitest';
import { fields } from '../../src/management/autopilot/document/fields.ts';
import { parsePolicy, settingsReport } from '../../src/management/autopilot/document/index.ts';
import { effectiveSettings } from '../../src/management/autopilot/index.ts';
import { readGuide } from './guideBlock.ts';

test('the page of the policy lists every setting as the program knows it', () => {
  const defaults = new Map(settingsReport(effectiveSettings({}, {})).map(({ name, value }) => [name, value]));
  const rows = Object.values(fields).map(
    ({ name, notation, about }) => `| \`${name}\` | ${notation.allowed} | ${defaults.get(name)} | ${about} |`,
  );
  const shown = readGuide('reference/policy')
    .split('\n')
    .filter((line) => line.startsWith('| `'));
  expect(shown.join('\n')).toBe(rows.join('\n'));
});

test('the documents on the page are valid', () => {
  const documents = [...readGuide('operate/policy').matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, text = '']) =>
    parsePolicy(text),
  );
  expect(documents).toEqual([{ ok: true, value: { copies: 5, memberDeadMs: 300_000, authority: { tune: 'advise' } } }]);
});
