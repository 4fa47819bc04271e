import { expect, test } from 'vitest';
import { auditSentenceOf } from './auditSentence.ts';

test.each([
  [{ user: 'ann', what: 'PUT /apps/shop', action: 'deploy shop' }, 'User ann asked to deploy shop.'],
  [{ user: 'token ci', what: 'PUT /apps/shop', action: 'deploy shop' }, 'Token ci asked to deploy shop.'],
  [{ user: 'ann', what: 'wrong password' }, 'A client gave a wrong password for user ann.'],
  [{ user: '', what: 'wrong password' }, 'A client gave a wrong password.'],
  [{ user: '', what: 'peer b joined' }, 'Peer b joined.'],
  [{ user: '', what: 'invitation refused' }, 'A machine gave an invalid invitation.'],
])('an entry reads as a sentence (%#)', (entry, sentence) => {
  expect(auditSentenceOf(entry)).toBe(sentence);
});

test('an entry of an older version shows its route', () => {
  expect(auditSentenceOf({ user: 'ann', what: 'POST /drain b' })).toBe('User ann sent POST /drain b.');
});
