import { describe, expect, test } from 'vitest';
import { defaultSettings, effectiveSettings, type GivenSettings } from '../index.ts';
import { changesBetween, parsePolicy, template, textOfProblem } from './index.ts';

const document = `
goals:
  cpu: 60%
  replicas: 5
guardrails:
  split-size: 1 GB
  split-commands: 5000 per second
  merge-size: never
  member-dead: 90 s
  rebalance: 20 GB per hour
loops:
  tune: advise
scrub: never
backup:
  folder: /srv/backups
  keep: 14
`;

const values = {
  loadMax: 0.6,
  copies: 5,
  cellBytesMax: 2 ** 30,
  cellCommandsMax: 5_000,
  mergeBytesMax: 0,
  memberDeadMs: 90_000,
  copiedBytesPerHourMax: 20 * 2 ** 30,
  authority: { tune: 'advise' },
  scrubEveryMs: Number.POSITIVE_INFINITY,
  backup: { folder: '/srv/backups', everyMs: 86_400_000, keep: 14 },
};

/** The problems as text, or the values if the document is valid. */
function read(text: string): unknown {
  const parsed = parsePolicy(text);
  return parsed.ok ? parsed.value : parsed.error.map(textOfProblem);
}

test('a document gives settings their values', () => {
  expect(read(document)).toEqual(values);
});

describe('documents are read as people save them', () => {
  test.each([
    ['with a byte-order mark and the line ends of Windows', `\ufeff${document.replaceAll('\n', '\r\n')}`],
    [
      'with comments and quotes',
      document.replace('60%', '"60%" # of a core').replace('/srv/backups', "'/srv/backups'"),
    ],
    ['with other spellings of units', document.replace('1 GB', '1024MiB').replace('90 s', '1 min 30 s')],
    [
      'in upper case',
      document.replace('1 GB', '1 gb').replace('advise', 'ADVISE').replace('scrub: never', 'scrub: Never'),
    ],
    ['with tabs after the colons', document.replaceAll(': ', ':\t')],
    [
      'with dots instead of groups',
      document.replace('goals:\n  cpu', 'goals.cpu').replace('\n  replicas', '\ngoals.replicas'),
    ],
  ])('%s', (_, text) => {
    expect(read(text)).toEqual(values);
  });

  test.each(['', '\n\n', '# nothing yet\n', 'goals:\n', '---\n...\n', 'goals: {}\nbackup: ~\n'])(
    '%j sets nothing',
    (text) => {
      expect(read(text)).toEqual({});
    },
  );
});

test('all problems are found at once, each with its place and what to write', () => {
  const text = `
goals:
  cpu: 0.7
  disk: 80
  replicas: 4
  raplicas: 3
guardrails:
  split-bytes: 1 GB
  member-dead: 5 ms
  rebalance:
loops:
  heal: yes
scrub: 24
scrub: 24 h
cpu: 70%
backup:
  folder: backups
weather: fine
`;
  expect(read(text)).toEqual([
    'line 3, column 8: Invalid goals.cpu: 0.7. Did you mean 70%? Use 10% to 100%.',
    'line 4, column 9: Invalid goals.disk: 80. Did you mean 80%? Use 10% to 95%.',
    'line 5, column 13: Invalid goals.replicas: 4. Use auto, 1, 3, 5 or 7.',
    'line 6, column 3: Unknown setting goals.raplicas. Did you mean goals.replicas?',
    'line 8, column 3: Unknown setting guardrails.split-bytes. Did you mean guardrails.split-size?',
    'line 9, column 16: Invalid guardrails.member-dead: 5 ms. Use 1 s to 24 h.',
    'line 10, column 13: guardrails.rebalance has no value. Use 1 MB to 100 TB per hour, or remove the line.',
    'line 12, column 9: Invalid loops.heal: yes. Use act, advise or off.',
    'line 13, column 8: Invalid scrub: 24. Did you mean 24 h? Use 60 s to 365 d, or never.',
    'line 14, column 1: scrub is there twice. Remove one of them.',
    'line 15, column 1: Unknown setting cpu. Did you mean goals.cpu?',
    'line 16, column 1: backup.keep is missing. Regular backups need it: 1 to 10000.',
    'line 17, column 11: Invalid backup.folder: backups. Use an absolute path, such as /srv/backups.',
    'line 18, column 1: Unknown setting weather. selfman policy shows all settings.',
  ]);
});

test('values that contradict each other are a problem', () => {
  const advice = 'so merged cells would be split again. Use at most';
  expect([
    read('guardrails: { merge-size: 200 MB }'),
    read('guardrails: { split-size: 100 MB, merge-size: 64 MB }'),
  ]).toEqual([
    [
      `line 1, column 15: Invalid guardrails.merge-size: 200 MB is more than half of guardrails.split-size, 256 MB, ${advice} 128 MB.`,
    ],
    [
      `line 1, column 35: Invalid guardrails.merge-size: 64 MB is more than half of guardrails.split-size, 100 MB, ${advice} 50 MB.`,
    ],
  ]);
});

describe('what is no YAML is explained in words', () => {
  test.each([
    ['goals:\n\tcpu: 70%\n\tdisk: 80%\n', ['line 2, column 1: A tab', 'line 3, column 1: A tab']],
    ['goals:\n  cpu: 70%\n disk: 80%\n', ['line 3, column 1: This line is indented differently']],
    ['goals\n  cpu: 70%\n', ['line 1, column 1: A colon is missing']],
    ['goals:\n  cpu:70%\n', ['line 2, column 3: Expected settings in goals, not cpu:70%. Put a space after the colon']],
    ['backup:\n  folder: "/srv\n', ['line 3, column 1: The closing quote is missing']],
    ['backup:\n  repository: /srv\n  protect: 14 days\n', ['line 3, column 3: backup.protect needs a bucket']],
    ['backup: { folder: /srv, keep: 7, weekly: 4 }', ['line 1, column 34: backup.weekly needs backup.repository']],
    ['goals:\n  cpu: %70\n', ['line 2, column 8: This value begins with a special character']],
    ['scrub: 1 h\n---\nscrub: 2 h\n', ['line 2, column 1: A second document begins here']],
    ['- scrub\n', ['line 1, column 1: Expected settings in a policy, not a list']],
    ['\x89PNG\r\n\x1a\n', ['line 1, column 1: Expected settings in a policy, not \\u{89}PNG \\u{1a}']],
    ['scrub: *other\n', ['line 1, column 8: Invalid scrub: *other']],
  ])('%j', (text, beginnings) => {
    expect(read(text)).toEqual(beginnings.map((beginning) => expect.stringContaining(beginning)));
  });

  test('a document that is nested a thousand times', () => {
    expect(read('['.repeat(30_000))).toContainEqual(expect.stringContaining('nested too deeply'));
  });
});

test('the template sets nothing, and is valid when every line is used', () => {
  expect(read(template())).toEqual({});
  const used = read(template().replace(/^( *)#(?=\S)/gm, '$1')) as GivenSettings;
  const backup = {
    repository: 'https://KEY:SECRET@s3.example.org/BUCKET',
    folder: '/srv/backups',
    everyMs: 86_400_000,
    keep: 7,
    weekly: 4,
    monthly: 12,
    trialBytes: 100 * 2 ** 30,
    protectMs: 14 * 86_400_000,
  };
  const receivers = ['Webhook', 'Slack', 'Discord', 'Ntfy', 'Manager', 'Heartbeat'];
  const urls = Object.fromEntries(receivers.map((name) => [`alert${name}`, 'https://example.org/a']));
  expect(effectiveSettings(used, {}).settings).toEqual({
    ...defaultSettings,
    backup,
    baseDomain: 'apps.example.org',
    proxies: 'cloudflare',
    dnsProvider: 'cloudflare://TOKEN',
    dnsNames: 'example.org, *.apps.example.org',
    dnsAddresses: 'a=203.0.113.7',
    dnsTtlMs: 60_000,
    updateExceptions: 'shop=off, wiki=minor',
    alertEmail: 'smtp://USER:PASSWORD@mail.example.org:587?to=ops@example.org&from=selfman@example.org',
    ...urls,
  });
});

test('the difference of two policies names each value as a document writes it', () => {
  expect(changesBetween({ loadMax: 0.6, copies: 5 }, { loadMax: 0.5, backup: values.backup })).toEqual([
    'goals.cpu: 60% -> 50%',
    'goals.replicas: 5 -> auto (default)',
    'backup.folder: none (default) -> /srv/backups',
    'backup.every: none (default) -> 24 h',
    'backup.keep: none (default) -> 14',
  ]);
});

test.each([
  ['goals:\n  cpu: 62,5%', 2, 8, /has no comma.*Did you mean 62\.5%\?/],
  ['guardrails:\n  split-size: 1,5 GB', 2, 15, /has no comma.*Did you mean 1\.5 GB\?/],
  ['guardrails:\n  split-commands: 5,000 per second', 2, 19, /has no comma.*Did you mean 5000 per second\?/],
  ['goals:\n  cpu: \u201c60%\u201d # \u2018mine\u2019', 2, 8, /curly quote/],
  ['goals:\n\u00a0\u00a0cpu: 60%', 2, 1, /non-breaking/],
  ['goals:\n  cpu:\u00a060%', 2, 7, /non-breaking/],
  ['guardrails:\n  member\u2013dead: 5 min', 2, 9, /dash/],
])('the only problem of %j is the character that causes it', (text, line, column, problem) => {
  expect(parsePolicy(text)).toEqual({ ok: false, error: [{ line, column, text: expect.stringMatching(problem) }] });
});

test.each([
  'ftp://example.org',
  'example.org/a',
  'https://user:secret@',
  'https://',
  `https://example.org/${'a'.repeat(2_048)}`,
])('an invalid webhook is refused (%#)', (url) => expect(parsePolicy(`alerts.webhook: "${url}"`).ok).toBe(false));

describe('the problems of dns', () => {
  const problemOf = (settings) => {
    const lines = Object.entries({ provider: 'cloudflare://token', names: 'example.org', ...settings });
    return textOfProblem(parsePolicy(lines.map(([name, value]) => `dns.${name}: ${value}`).join('\n')).error[0]);
  };

  test.each([
    [{ names: '[example.org, bad_name, www.example.org]' }, 'Invalid dns.names: bad_name.'],
    [{ names: '[*.example.org]' }, 'YAML needs quotes around "*.example.org"'],
    [{ names: Array.from({ length: 251 }, (_, i) => `n${i}.example.org`).join() }, '251 entries'],
    [{ addresses: '[a=203.0.113.7, b=127.0.0.1]' }, 'Invalid dns.addresses: b=127.0.0.1.'],
    [{ addresses: 'a=0.0.0.0' }, 'Invalid dns.addresses: a=0.0.0.0.'],
    [{ provider: 'rfc2136://key:se@cret@ns.example.org' }, 'Invalid dns.provider: rfc2136://(hidden)@ns.example.org.'],
  ])('name what is wrong: %#', (settings, text) => expect(problemOf(settings)).toContain(text));

  test('a change does not show the key', () => {
    expect(changesBetween({ dnsProvider: 'cloudflare://old' }, { dnsProvider: 'cloudflare://new' })).toEqual([
      'dns.provider: cloudflare://(hidden) -> cloudflare://(hidden)',
    ]);
  });
});

test('a change shows neither the login of a bucket nor the path of a webhook', () => {
  const backup = { repository: 'https://key:se@c/ret@s3.example.org/bucket' };

  expect(changesBetween({}, { backup, alertSlack: 'https://user:pw@example.org/secret?token=1' })).toEqual([
    'backup.repository: none (default) -> https://(hidden)@s3.example.org/bucket',
    'alerts.slack: none (default) -> https://(hidden)@example.org/(hidden)',
  ]);
});

test.each(['backup: { repository: "https://key:hush@s3.example.org" }', 'alerts: { slack: example.org/hush }'])(
  'an invalid address is quoted without its secret: %s',
  (text) => {
    const result = JSON.stringify(parsePolicy(text));

    expect(result).toContain('(hidden)');
    expect(result).not.toContain('hush');
  },
);
