import { expect, test } from 'vitest';
import { fields } from './fields.ts';
import { webAddress } from './notation.ts';
import { parsePolicy } from './parsePolicy.ts';
import { maskedDocument, maskedHeading } from './secrets.ts';
import { changesBetween } from './settingsReport.ts';

const urlSettings = Object.values(fields).filter(({ notation }) => notation === webAddress);

function masked(text: string): string {
  const parsed = parsePolicy(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return maskedDocument(text, parsed.value);
}

test.each([
  ...urlSettings.map(({ name }) => `${name}: https://example.org/hush`),
  'alerts: { webhook: "\\x68ttps:\\x2f\\x2fexample.org\\x2f\\\n  hush" }',
  'alerts.email: smtp://ada:hush@example.org?to=a@example.org&from=b@example.org',
  'alerts:\n  webhook: >-\n    https://hush.example.org',
  'alerts.webhook: https://example.org/a # the token was hush',
  '# webhook: https://example.org/\n#   hush',
  '# before: example.org/hooks/hush',
])('the masked form of %j has no secret, and cannot be stored', (part) => {
  const text = masked(`goals: { cpu: 60% }\n${part}\n`);

  expect(text).not.toMatch(/hush|example/);
  expect(text).toContain('goals.cpu: 60%');
  expect(parsePolicy(text)).toMatchObject({ error: [{ text: expect.stringContaining('masked copy') }] });
});

test('a mask is no valid URL, also without the heading', () => {
  expect(parsePolicy(masked('alerts.webhook: https://example.org').replace(maskedHeading, '')).ok).toBe(false);
});

test('a setting of a later version is hidden', () => {
  expect(maskedDocument('alerts.pager: hush', { alertPager: 'hush' } as object)).not.toContain('hush');
});

test('a document without a URL stays as its author wrote it', () => {
  const text = 'backup: { folder: /srv/backups, keep: 7 } # a week\n';
  expect(masked(text)).toBe(text);
});

test('neither a problem nor a change quotes the login of a mail server', () => {
  const alertEmail = 'smtp://hush:hush@example.org?to=a@example.org&from=b@example.org';
  expect(changesBetween({}, { alertEmail })).toEqual([
    'alerts.email: none (default) -> smtp://(hidden)@example.org:587',
  ]);

  for (const invalid of ['smtp://ada:hush', 'smtp://ada:a@hush/hush?hush@example.org', 'ada:hush@example.org'])
    expect(parsePolicy(`alerts.email: ${invalid}`).error[0].text).toMatch(
      /^Invalid alerts.email: \(hidden\)\.(?!.*hush)/,
    );
});
