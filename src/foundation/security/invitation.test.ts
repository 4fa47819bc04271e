import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { orThrow } from '../base/index.ts';
import { newInvitation, parseInvitation, textOfInvitation } from './invitation.ts';

const invitation = newInvitation(randomBytes(32), ['10.0.0.7:7401', '[fd00::8]:7401']);
const text = textOfInvitation(invitation);

test('an invitation is one word of 73 letters with the addresses of peers, and reads back the same', () => {
  expect(text).toMatch(/^sm1-[0-9a-hjkmnp-tv-z]{69}@10\.0\.0\.7:7401,\[fd00::8\]:7401$/);
  const read = orThrow(parseInvitation(` ${text.toUpperCase()}\n`));
  expect({ ...read, authorityHash: [...read.authorityHash] }).toEqual({
    ...invitation,
    authorityHash: [...invitation.authorityHash],
  });
});

test('a truncated or mistyped line gets another error than an invalid one', () => {
  const at = 20;
  const other = text[at] === 'a' ? 'b' : 'a';
  for (const wrong of [
    '',
    'sm1-',
    text.slice(0, 60),
    text.replace('@', ''),
    text.replace('7401', '740'),
    text.slice(0, at) + other + text.slice(at + 1),
  ])
    expect(parseInvitation(wrong)).toMatchObject({ ok: false, error: expect.stringContaining('incomplete') });
  expect(parseInvitation(text.replace('sm1', 'sm2'))).toMatchObject({
    error: expect.stringContaining('newer version'),
  });
});
