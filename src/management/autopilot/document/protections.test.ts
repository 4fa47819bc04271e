import { expect, test } from 'vitest';
import { parsePolicy, readPolicy } from './parsePolicy.ts';
import { missingLinesOf, withProtectionsOf } from './protections.ts';

const backup = 'backup: { repository: /srv/backups, every: 1 h, keep: 30, monthly: 12 }';
const alerts = 'alerts: { slack: "https://example.org/a", heartbeat: "https://example.org/b" }';
const dns = 'dns: { provider: "cloudflare://TOKEN", names: [example.org] }';
const before = parsePolicy([backup, alerts, dns].join('\n')).value;

test.each([
  [['maintenance: { mode: act }'], ['backup: none', 'alerts: none', 'dns: none']],
  [
    ['backup:', 'alerts:', dns],
    ['backup: none', 'alerts: none'],
  ],
  [[backup, 'alerts.slack: https://example.org/c', dns], ['alerts.heartbeat: none']],
  [
    ['backup.repository: /srv/other', alerts, dns],
    ['backup.monthly: none', 'backup.keep: 7', 'backup.every: 24 h'],
  ],
  [[backup, alerts, dns], []],
  [['backup: none', 'alerts: none', 'dns: none'], []],
  [
    [
      'backup: { repository: /srv/backups, every: 2 h, keep: 2, monthly: none }',
      'alerts: { slack: none, heartbeat: none }',
      dns,
    ],
    [],
  ],
])('the document %j still needs the lines %j', (lines, missing) => {
  expect(missingLinesOf(before, readPolicy(lines.join('\n')).value)).toEqual(missing);
});

test('none sets nothing, and only protections have it', () => {
  expect(parsePolicy('backup: none\nalerts: { slack: none }\ndns: none').value).toEqual({});
  expect(parsePolicy('goals: none').ok).toBe(false);
  expect(parsePolicy('alerts: none\nalerts.slack: https://example.org/a').error[0].text).toContain('contradicts');
});

test('a restored policy keeps each group in which it would end a protection', () => {
  const otherAlerts = 'alerts: { slack: "https://example.org/c", heartbeat: "https://example.org/d" }';
  const restored = parsePolicy(`scrub: 5 h\nbackup: { folder: /srv/old, keep: 3 }\n${otherAlerts}`).value;

  const { values, kept } = withProtectionsOf(before, restored);

  expect(kept).toEqual(['backup', 'dns']);
  expect(values).toEqual(parsePolicy(['scrub: 5 h', otherAlerts, backup, dns].join('\n')).value);
});
