import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { jailAdvice, jailArguments } from './jail.ts';

test('a jail gets the trusted certificates of Debian and Fedora, no private key, and the npm settings only to build', () => {
  const etc = mkdtempSync(join(tmpdir(), 'selfman-etc-'));
  onTestFinished(() => rmSync(etc, { recursive: true }));
  for (const name of [
    'ssl/certs/a.pem',
    'ssl/private/a.key',
    'pki/tls/certs/own.pem',
    'pki/tls/private/a.key',
    'npmrc',
    'pip.conf',
    'php/php.ini',
    'php/own.ini',
  ]) {
    mkdirSync(dirname(join(etc, name)), { recursive: true });
    chmodSync(dirname(join(etc, name)), 0o755);
    writeFileSync(join(etc, name), '');
    chmodSync(join(etc, name), name.includes('own') ? 0o600 : 0o644);
  }
  const bound = (packages?: string): readonly string[] => {
    const words = jailArguments({ release: '/release', own: '/home', ...(packages && { packages }) }, etc);
    const targets = words.flatMap((word, i) =>
      /^--(ro|dev)-bind/.test(word) ? [`${words[i + 1]} ${words[i + 2]}`] : [],
    );
    return targets.filter((pair) => pair.includes(etc)).map((pair) => pair.replaceAll(`${etc}/`, ''));
  };
  expect(bound()).toEqual([
    'php php',
    '/dev/null php/own.ini',
    'ssl/certs ssl/certs',
    'pki/tls/certs pki/tls/certs',
    '/dev/null pki/tls/certs/own.pem',
  ]);
  expect(bound(join(etc, 'cache'))).toEqual(expect.arrayContaining(['npmrc npmrc', 'pip.conf pip.conf']));
});

test('a further mount hides none of the folders that lie below its target', () => {
  const data = '/var/tmp/data';
  const mounts = [{ source: `${data}/home`, target: '/var/tmp' }];

  const words = jailArguments({ release: `${data}/release`, own: `${data}/home`, readOnly: [`${data}/blobs`], mounts });
  const targets = words.flatMap((word, i) => (/^--(ro-)?bind/.test(word) ? [words[i + 2]] : []));

  expect(targets.slice(targets.indexOf('/var/tmp'))).toEqual(
    expect.arrayContaining([`${data}/release`, `${data}/home`, `${data}/blobs`]),
  );
});

test('a jail that does not start is explained by the error of bwrap', () => {
  expect(jailAdvice(undefined)).toBe('install bubblewrap');
  expect(jailAdvice('bwrap: setting up uid map: Permission denied')).toMatch(
    /"bwrap: setting up uid map: Permission denied".*service --install loads an AppArmor profile/,
  );
});
