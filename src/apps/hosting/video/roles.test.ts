import { expect, test } from 'vitest';
import { fileCopies } from './limits.ts';
import { placeRoles } from './roles.ts';

test.for([
  ['a file', { source: { kind: 'file', bytes: 1 } }],
  ['a recording', { source: { kind: 'test' }, isRecorded: true }],
])('a quarantined peer gets a copy of %s only if it is needed (QUAR-2)', ([, stream]) => {
  const copiesAmong = (count) => {
    const peers = [...'abcdef'.slice(0, count)].map((peer) => ({
      peer,
      freeBytes: 1_000,
      streams: { x: { hasCopy: peer === 'a', problem: '' } },
    }));
    const input = { peers, absentMs: () => 0, machineOf: (peer) => peer, isQuarantined: (peer) => peer === 'b' };

    return placeRoles({ stream: { ...stream, isStopped: true }, placement: { id: 'x', copies: [] } }, input).copies;
  };

  expect(copiesAmong(fileCopies + 1)).not.toContain('b');
  expect(copiesAmong(fileCopies)).toContain('b');
});
