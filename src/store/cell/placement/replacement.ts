import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { nameOfPeer, type PeerId, type PeerInfo } from '../../../foundation/membership/index.ts';
import { type CellConfig, isMember, type Member } from '../cellConfig.ts';
import { compareSpreads, spreadOf } from './failureDomains.ts';

/** Whether the string is the peer's id or name. */
export function isNamed(id: PeerId, peer: string): boolean {
  return id === peer || nameOfPeer(id) === peer;
}

/** The members of a cell, as a sentence for a request that names the wrong peer. */
export function membersText({ members }: CellConfig): string {
  return `The members of this cell are ${members.map(({ id }) => nameOfPeer(id)).join(', ')}`;
}

/**
 * The members with one replaced by another peer, or the reason why that is refused; `'done'` if they are already so. It
 * is refused if the leader would undo it, because it spreads members over failure domains, or if it would have to wait
 * for a member that is away.
 */
export function replaced(
  config: CellConfig,
  peers: readonly PeerInfo[],
  from: string,
  to: string,
): Result<readonly Member[] | 'done', string> {
  const newcomer = peers.find(({ id, status }) => isNamed(id, to) && status === 'alive');
  const leaver = config.members.find(({ id }) => isNamed(id, from));
  if (newcomer === undefined) return failure(`no peer ${to} is alive. selfman status shows the peers`);
  if (!peers.some(({ id }) => isNamed(id, from))) return failure(`there is no peer ${from}. ${membersText(config)}`);

  if (isMember(config, newcomer.id)) {
    return leaver === undefined ? success('done') : failure(`${to} is already a member. ${membersText(config)}`);
  }

  if (leaver === undefined) return failure(`${from} is not a member. ${membersText(config)}`);

  const others = config.members.filter((member) => member !== leaver);
  const infos = (members: readonly Member[]): PeerInfo[] =>
    peers.filter(({ id }) => members.some((one) => one.id === id));
  const away = others.find(({ id }) => peers.find((peer) => peer.id === id)?.status !== 'alive');
  if (away !== undefined)
    return failure(`${nameOfPeer(away.id)} is away. Start it, or wait until it has been replaced`);

  const { id, address } = newcomer;
  if (compareSpreads(spreadOf([...infos(others), newcomer]), spreadOf(infos(config.members))) < 0) {
    return failure(
      'the members would be in fewer zones, hosts or processes, and the system would undo that. Choose another peer',
    );
  }

  return success([...others, { id, address }]);
}
