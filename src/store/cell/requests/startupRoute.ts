import { encode } from '../../../foundation/base/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import type { RequestMessage } from '../../command/index.ts';
import type { CellConfig, Member } from '../cellConfig.ts';
import { cellHint } from '../cellHint.ts';

/**
 * A route for this peer's own router to a cell of which it has a copy, but no hint from a leader. With it, a peer that
 * starts without a majority serves stale reads. The version is 0, so every leader's hint replaces it.
 */
export function startupRoute(config: CellConfig, self: Member, addressOf: (member: Member) => Address): RequestMessage {
  const members = config.members.map((one) => (one.id === self.id ? self : { id: one.id, address: addressOf(one) }));
  const hint = { ...config, members, learners: [], leader: self.id, leaderAddress: self.address, isFull: false };
  return { kind: 'cells', cell: config.cell, hints: [{ version: 0, bytes: encode(cellHint, hint) }] };
}
