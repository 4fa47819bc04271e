import type { StoryMutant } from './storyMutants.ts';

/** Defects for the invariants of docs/internals/network.md, and for those of the peer key. */
export const networkMutants: readonly StoryMutant[] = [
  {
    name: 'serve a stream without a certificate',
    about: 'Any client that has overheard a preamble gets a stream (NET-1).',
    file: 'foundation/network/authentication.ts',
    find: 'credential.objection(socket) !== undefined',
    replace: 'credential.objection(socket) !== undefined && socket.authorized',
    story: 'foundation/network/authentication.test.ts',
  },
  {
    name: 'forward over a forwarded path',
    about: 'A path may have a second third peer (NET-2).',
    file: 'foundation/network/protocol/pathTable.ts',
    find: "return path?.kind === 'forwarded' ? undefined : path;",
    replace: 'return path;',
    story: 'foundation/network/protocol/pathTable.test.ts',
  },
  {
    name: 'break a path at the first other heartbeat',
    about: 'A peer that continues after a stall loses its streams (NET-3).',
    file: 'foundation/network/protocol/pathTable.ts',
    find: 'count >= overtakingHeartbeats',
    replace: 'count >= overtakingHeartbeats - 1',
    story: 'foundation/network/protocol/pathTable.test.ts',
  },
  {
    name: 'frames without the peer key',
    about: 'An application joins a system without TLS (KEY-1).',
    file: 'foundation/security/peerKey/peerKey.ts',
    find: 'this.#proven.has(socket)',
    replace: '!socket.destroyed',
    story: 'foundation/world/real/tcpWire.test.ts',
  },
  {
    name: 'a proof for any target',
    about: 'An application at the port of a stopped peer passes a proof on (KEY-2).',
    file: 'foundation/security/peerKey/peerKey.ts',
    find: 'offer.nonce, offer.targets, ',
    replace: 'offer.nonce, ',
    story: 'foundation/security/peerKey/peerKey.test.ts',
  },
  {
    name: 'the peer key for an orphan',
    about: 'An application that outlives its peer gets the key (KEY-3).',
    file: 'foundation/security/peerKey/keyDistribution.ts',
    find: 'nowMs - sinceMs >= orphanedMsMax',
    replace: 'nowMs >= sinceMs',
    story: 'foundation/security/peerKey/keyDistribution.test.ts',
  },
];
