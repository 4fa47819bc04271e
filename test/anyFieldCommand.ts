import fc from 'fast-check';
import { bytesOfText, checksumOfKey, type Key } from '../src/foundation/base/index.ts';

/** Returns a name that begins with a text and has the checksum 0xffffffff: four more bytes cancel the state of CRC-32. */
function withHighestChecksum(start: Key): Key {
  const state = ~checksumOfKey(start);
  return start + String.fromCharCode(...[0, 8, 16, 24].map((shift) => (state >>> shift) & 0xff));
}

/** Its inline row would lie among the rows of expiries (COL-7). */
export const forgedName = withHighestChecksum(`${'\xff'.repeat(12)}t`);

const key = fc.constantFrom('a', 'b');
const name = fc.constantFrom('m', 'mm', '7', 'n'.repeat(200), forgedName);
const names = fc.array(name, { minLength: 1, maxLength: 3 });
const fields = fc.array(fc.record({ name, value: fc.constantFrom('', '7').map(bytesOfText) }), {
  minLength: 1,
  maxLength: 3,
});
const never = fc.constant({ kind: 'never' });
const after = fc.record({ kind: fc.constant('after'), afterMs: fc.constantFrom(0, 5, 20, 150, 10_000) });
const expiry = fc.oneof(never, fc.constant({ kind: 'keep' }), after, after, after);
const ofHash = { key, of: fc.constant('hash') };

/** Commands on two hashes whose fields expire within some hundred milliseconds. */
export const anyFieldCommand = fc.oneof(
  fc.record({
    kind: fc.constant('putFields'),
    key,
    fields,
    expiry,
    when: fc.constantFrom('always', 'always', 'allAbsent', 'allPresent'),
  }),
  fc.record({ kind: fc.constant('putFields'), key, fields, expiry: after, when: fc.constant('always') }),
  fc.record({
    kind: fc.constant('expireFields'),
    key,
    names,
    expiry: fc.oneof(never, after, after),
    when: fc.constantFrom('always', 'absent', 'present', 'later', 'earlier'),
  }),
  fc.record({ kind: fc.constant('getAndExpireFields'), key, names, expiry }),
  fc.record({ kind: fc.constant('fieldLifetimes'), key, names }),
  fc.record({
    kind: fc.constant('collectionEdit'),
    ...ofHash,
    does: fc.oneof(
      fc.record({ kind: fc.constant('add'), elements: fields, whenAbsent: fc.boolean() }),
      fc.record({ kind: fc.constant('remove'), names }),
      fc.record({ kind: fc.constant('increment'), name, by: fc.constant(0) }),
    ),
  }),
  fc.record({ kind: fc.constant('copy'), key, to: key, replaces: fc.constant(true) }),
);
