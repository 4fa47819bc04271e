import { X509Certificate } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  authoritiesIn,
  authoritiesOf,
  createAuthority,
  expiryWarning,
  repairedAuthority,
  textOfAuthorities,
} from './authorities.ts';
import { newAuthority, newKey, publicKeyOf } from './certificate.ts';
import { openWith, sealFor } from './envelope.ts';
import { retiredAuthoritiesMax } from './limits.ts';

const nowMs = Date.UTC(2026, 11, 1);
const yearMs = 365 * 86_400_000;
const current = newAuthority(nowMs);
const old = newAuthority(nowMs);

test('a saved key is read with its earlier ones, also with the line ends of Windows or indented', () => {
  const both = { authority: current, retired: [old] };
  const text = textOfAuthorities(both);
  for (const saved of [text, text.replaceAll('\n', '\r\n'), text.replaceAll(/^/gm, '  '), `\ufeff${text.trim()}`])
    expect(authoritiesIn(saved)).toEqual(both);
});

test('a key without its own certificate is refused, and no cut file is read as another key', async () => {
  expect(authoritiesIn(current.key + old.certificate)).toBeUndefined();
  expect(authoritiesIn(current.certificate)).toBeUndefined();
  const text = textOfAuthorities({ authority: current });
  const isSafe = (at: number, length: number): boolean =>
    [undefined, current.key].includes(authoritiesIn(text.slice(0, at) + text.slice(at + length))?.authority.key);
  await fc.assert(fc.property(fc.nat(text.length), fc.integer({ min: 1, max: 80 }), isSafe), { seed: 1 });
});

test('only the newest earlier authorities are kept, each once', () => {
  const all = Array.from({ length: retiredAuthoritiesMax + 3 }, () => newAuthority(nowMs));
  expect(authoritiesOf([all[0]!, ...all]).retired).toEqual(all.slice(1, 1 + retiredAuthoritiesMax));
});

test('no authority is made under a clock before the release, and one that was made so is repaired', () => {
  expect(createAuthority(0)).toEqual({
    ok: false,
    error: expect.stringMatching(/^the clock of this machine says 1970-01-01/),
  });
  const early = newAuthority(0);
  const repaired = repairedAuthority(early, nowMs)!;
  expect(repaired.key).toBe(early.key);
  expect(Date.parse(new X509Certificate(repaired.certificate).validTo)).toBeGreaterThan(nowMs + 19 * yearMs);
  expect([repairedAuthority(early, 0), repairedAuthority(current, nowMs)]).toEqual([undefined, undefined]);
});

test('the last year of an authority has a warning', () => {
  expect(expiryWarning(current, nowMs + 18 * yearMs)).toBeUndefined();
  expect(expiryWarning(current, nowMs + 19.5 * yearMs)).toMatch(/expires on 2046-/);
});

test('an envelope opens with the key that it is for, unchanged, and with no other', () => {
  const key = newKey();
  const envelope = sealFor(publicKeyOf(key).toString('base64'), current.key);
  expect(openWith(key, envelope)).toBe(current.key);
  expect(openWith(newKey(), envelope)).toBeUndefined();
  expect(
    openWith(
      key,
      envelope.replace(/\.(.)/, (_, first) => (first === 'A' ? '.B' : '.A')),
    ),
  ).toBeUndefined();
});
