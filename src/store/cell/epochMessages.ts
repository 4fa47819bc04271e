import { unreachable } from '../../foundation/base/index.ts';
import type { PeerId } from '../../foundation/membership/index.ts';
import type { Address } from '../../foundation/world/index.ts';
import type { Applier } from './applier.ts';
import type { ReplicaMessage } from './cellMessages.ts';
import { type Ballot, compareBallots } from './consensus/ballot.ts';
import type { Leadership } from './consensus/leadership.ts';
import type { Voter } from './consensus/voter.ts';
import type { RequestHandler } from './requests/requestHandler.ts';

/** Messages that are valid only in their epoch. */
export type EpochMessage = Exclude<
  ReplicaMessage,
  { kind: 'invite' | 'ahead' | 'fetch' | 'chosen' | 'snapshot' | 'pull' | 'rows' | 'expired' | 'settled' | 'merge' }
>;

/** The parts of a replica that handle the messages of an epoch. */
export interface EpochParts {
  readonly voter: Voter;
  readonly requestHandler: RequestHandler;
  readonly applier: Applier;
  readonly leadership: Leadership | undefined;
  /** The leader of the previous epoch hands the lead over to this member. */
  takeOver(from: PeerId): void;
  /** A member has promised that ballot: a leader with a lower one steps down. */
  giveWay(ballot: Ballot): void;
}

export function dispatchEpochMessage(parts: EpochParts, from: Address, message: EpochMessage): void {
  const { voter, requestHandler, applier, leadership } = parts;
  switch (message.kind) {
    case 'prepare':
      return voter.onPrepare(from, message);
    case 'promise':
      return leadership?.onPromise(message);
    case 'sync':
      applier.catchUp.answered();
      return voter.onSync(from, message);
    case 'accept':
      return voter.onAccept(from, message);
    case 'accepted':
      return leadership?.onAccepted(message);
    case 'refused':
      if (leadership !== undefined) parts.giveWay(message.promise);
      return;
    case 'confirm':
      return voter.onConfirm(from, message);
    case 'confirmed':
      if (leadership !== undefined && compareBallots(message.ballot, leadership.ballot) === 0) {
        requestHandler.onConfirmed(message.from, message.round);
      }
      return;
    case 'takeOver':
      return parts.takeOver(message.from);
    case 'recover':
      return applier.onRecover(from, message);
    case 'recovered':
      return applier.onRecovered(message);
    case 'scrub':
      return applier.scrubber.receive(from, message);
    default:
      unreachable(message);
  }
}
