import { expect, test } from 'vitest';
import { template } from '../../../management/autopilot/document/index.ts';
import { credentialIn } from './serverFiles.ts';

const recovery = '{\n  "format": "selfman recovery 1",\n  "password": "ab"\n}\n';
const policy = 'backup:\n  repository: https://KEY:SECRET@s3.example.org/bucket\n';

const saved = (text: string): readonly Buffer[] => [
  Buffer.from(text),
  Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
  Buffer.from(`\ufeff${text}`, 'utf16le'),
  Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
];

test.for([
  ['key.txt', recovery, 'a recovery file'],
  ['key.txt', recovery.replaceAll('"', '\u201c').replaceAll(' ', '\u00a0'), 'a recovery file'],
  ['system.yaml', policy, 'a policy with credentials'],
  ['system.yaml', 'alerts.slack: https://example.org/a\n', 'a policy with credentials'],
  ['system.yaml', 'dns: { provider: "cloudflare://a" }\n', 'a policy with credentials'],
  ['policy.yaml.bak', `${policy}gaols: 1\n`, 'a policy with credentials'],
  ['account.json', `{"private_key":"-----BEGIN PRIVATE KEY-----\\n${'a'.repeat(64)}\\n"}`, 'a private key'],
  ['notes.md', `For prod:\n${recovery.replace('ab', 'ab'.repeat(32))}`, 'a recovery file'],
  ['system.yaml', policy.replace('backup', 'backups'), 'a policy with credentials'],
  ['stack (1).yml', 'services:\n  web: { image: nginx }\n', 'a file of services'],
  ['manual.md', recovery, undefined],
  ['prices.yaml', 'services:\n  - haircut\n', undefined],
  ['policy.yaml', 'maintenance:\n  mode: act\n', undefined],
  ['config.yaml', `port: 80\n${policy}`, undefined],
  ['parser.rb', "HEADER = '-----BEGIN PRIVATE KEY-----'", undefined],
])('%s with %j is %s, however it was saved', ([name, text, kind]) => {
  for (const bytes of saved(text!)) expect(credentialIn(name!, bytes.toString('latin1'))).toBe(kind);
});

test('a policy with all settings is known under any name', () => {
  const all = template().replaceAll(/^( *)#(?=\w)/gm, '$1');

  expect(credentialIn('system.yaml', all)).toBe('a policy with credentials');
});
