import { copyGraceMs, fileCopies, roleGraceMs } from './limits.ts';
import { holdersOf, type PlacedStream, type StreamPlacement, type VideoPeer } from './stream.ts';

/** The input of the placement of one stream. */
export interface RoleInput {
  /** The peers that are alive and serve video. */
  readonly peers: readonly VideoPeer[];
  /** The placements of the other streams. */
  readonly others: readonly StreamPlacement[];
  /** Returns how long a peer has been missing from `peers`; 0 if it is there. */
  absentMs(peer: string): number;
  /** Returns the failure domain of a peer. */
  machineOf(peer: string): string;
  isQuarantined?(peer: string): boolean;
  /** Whether the role of a lost peer may go to another one. Vacant roles are always filled. */
  readonly mayReplace: boolean;
}

/** Returns the placement with an ingest, a coordinator and copies on peers that are alive. */
export function placeRoles({ stream, placement }: PlacedStream, input: RoleInput): StreamPlacement {
  const { source, isStopped, isRecorded, isEnded } = stream;
  const recorders = isRecorded ? recordersOf(placement, input) : placement.copies;
  const stored =
    source.kind === 'file'
      ? { ...placement, copies: copiesOf(placement, source.bytes, input) }
      : { ...placement, copies: recorders };
  if (isStopped) return { ...stored, ingest: '', ingestBootId: '', coordinator: '' };

  const ingested = source.kind === 'file' || isEnded ? stored : withIngest({ stream, placement: stored }, input);
  return { ...ingested, coordinator: coordinatorOf(ingested, input) };
}

/** Each new ingest process gets a higher epoch. */
function withIngest({ stream: { source }, placement }: PlacedStream, input: RoleInput): StreamPlacement {
  const able = input.peers.filter(
    ({ peer, ffmpegProblem }) => ffmpegProblem === '' && (source.kind !== 'listen' || peer === source.peer),
  );
  const { ingest, coordinator } = placement;
  const isUnable = input.peers.some(({ peer }) => peer === ingest) && able.every(({ peer }) => peer !== ingest);
  const mustMove = ingest === '' || (input.mayReplace && (isUnable || input.absentMs(ingest) >= roleGraceMs));
  const load = ({ peer }: VideoPeer): number =>
    input.others.filter((other) => other.ingest === peer).length + (peer === coordinator ? 0.5 : 0);
  const usual = mustMove ? least(preferred(able, input), load) : able.find(({ peer }) => peer === ingest);

  // The ingest follows the encoder. An encoder that still sends keeps its place.
  const reached = able.filter(({ streams }) => streams[placement.id]?.port === 'receiving');
  const chosen = reached.find(({ peer }) => peer === ingest) ?? least(reached, load) ?? usual;
  if (chosen === undefined || chosen.bootId === placement.ingestBootId) return placement;
  return { ...placement, ingest: chosen.peer, ingestBootId: chosen.bootId, epoch: placement.epoch + 1 };
}

/** The coordinator avoids the ingest peer, so that one failure does not end both. */
function coordinatorOf({ coordinator, ingest }: StreamPlacement, input: RoleInput): string {
  const apart = input.peers.filter(({ peer }) => peer !== ingest);
  const isMisplaced = input.absentMs(coordinator) >= roleGraceMs || (coordinator === ingest && apart.length > 0);
  if (coordinator !== '' && !(input.mayReplace && isMisplaced)) return coordinator;

  const load = ({ peer }: VideoPeer): number =>
    input.others.filter((other) => other.coordinator === peer).length +
    (input.machineOf(peer) === input.machineOf(ingest) ? 0.5 : 0);
  return least(preferred(apart.length > 0 ? apart : input.peers, input), load)?.peer ?? coordinator;
}

/** A peer that is lost or cannot store the file keeps its place until another one can take it. */
function copiesOf(placement: StreamPlacement, bytes: number, input: RoleInput): readonly string[] {
  const { peers, absentMs, machineOf } = input;
  const holders = holdersOf(placement, peers);
  // The peer that has converted the file gets the first place.
  if (holders.length === 0) return placement.copies;

  const able = peers.filter(
    ({ peer, freeBytes, streams }) => holders.includes(peer) || (freeBytes >= bytes && !streams[placement.id]?.problem),
  );
  const hasFailed = (name: string): boolean =>
    absentMs(name) >= copyGraceMs || Boolean(peers.find(({ peer }) => peer === name)?.streams[placement.id]?.problem);
  const failed = input.mayReplace ? placement.copies.filter(hasFailed) : [];
  const copies = placement.copies.filter((name) => !failed.includes(name));

  // Holders come first, then peers on other machines, then those with the most space.
  const cost = ({ peer, freeBytes }: VideoPeer): number =>
    (holders.includes(peer) ? 0 : 4) +
    (copies.some((one) => machineOf(one) === machineOf(peer)) ? 2 : 0) +
    1 / (1 + freeBytes);

  while (copies.length < fileCopies) {
    const free = able.filter(({ peer }) => !copies.includes(peer));
    const next = least(preferred(free, input), cost)?.peer ?? failed.find((name) => !copies.includes(name));
    if (next === undefined) break;
    copies.push(next);
  }

  return copies.sort();
}

/** A recorder is replaced only while another one runs, from which its successor gets the earlier segments. */
function recordersOf({ id, copies }: StreamPlacement, input: RoleInput): readonly string[] {
  const { peers, absentMs, machineOf } = input;
  const hasSurvivor = peers.some(({ peer }) => copies.includes(peer));
  if (copies.length > 0 && !hasSurvivor) return copies;

  const full = peers.filter(({ streams }) => streams[id]?.recording?.problem).map(({ peer }) => peer);
  const failed = input.mayReplace ? copies.filter((name) => absentMs(name) >= copyGraceMs || full.includes(name)) : [];
  const recorders = copies.filter((name) => !failed.includes(name));
  const cost = ({ peer, freeBytes }: VideoPeer): number =>
    (recorders.some((one) => machineOf(one) === machineOf(peer)) ? 1 : 0) + 2 / (1 + freeBytes);

  while (recorders.length < fileCopies) {
    const free = peers.filter(
      ({ peer, freeBytes }) =>
        !recorders.includes(peer) && !full.includes(peer) && (freeBytes > 0 || failed.length === 0),
    );
    const next = least(preferred(free, input), cost)?.peer ?? failed.find((name) => !recorders.includes(name));
    if (next === undefined) break;
    recorders.push(next);
  }

  return recorders.sort();
}

/** A quarantined peer gets a role only if no other one can take it. */
function preferred(peers: readonly VideoPeer[], { isQuarantined }: RoleInput): readonly VideoPeer[] {
  const healthy = peers.filter(({ peer }) => !isQuarantined?.(peer));
  return healthy.length > 0 ? healthy : peers;
}

function least(peers: readonly VideoPeer[], cost: (peer: VideoPeer) => number): VideoPeer | undefined {
  return peers.toSorted((a, b) => cost(a) - cost(b) || (a.peer < b.peer ? -1 : 1))[0];
}
