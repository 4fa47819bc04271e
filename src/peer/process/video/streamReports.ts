import { audienceOf, holdersOf, type PlacedStream, type VideoPeer } from '../../../apps/hosting/index.ts';
import { viewerPathPrefix } from '../../../apps/runner/index.ts';
import type { StreamReport } from '../../../management/httpApi/index.ts';

/** Describes a stream for operators. `self`: the name of this peer. */
export function streamReport(placed: PlacedStream, peers: readonly VideoPeer[], self: string): StreamReport {
  const { id, name, source, share, linkSeries, title = '', captions = [] } = placed.stream;
  const { ingest, coordinator, epoch, originSlots, droppedRenditions, isFull } = placed.placement;
  const counters = peers.flatMap(({ streams }) => streams[id]?.counters ?? []);
  const mediaRate = Math.max(0, ...counters.map((one) => one.mediaBytesPerSecond));
  const originRate = counters.reduce((sum, one) => sum + one.originBytesPerSecond, 0);
  const audience = audienceOf(placed.placement, peers);
  const urls = peers
    .filter(({ url, streams }) => url !== '' && streams[id] !== undefined)
    .sort((a, b) => Number(b.peer === self) - Number(a.peer === self))
    .map(({ peer, url }) => ({ peer, url: url + viewerPathPrefix + name }));
  return {
    name,
    ...stateOf(placed, peers),
    source: source.kind,
    share,
    isPrivate: linkSeries !== undefined,
    title,
    notes: peers.find(({ peer }) => peer === ingest)?.streams[id]?.notes ?? [],
    ...(placed.stream.isRecorded && source.kind !== 'file' && { recording: recordingOf(placed, peers) }),
    captions: captions.map(({ language }) => language),
    durationMs: source.kind === 'file' ? source.durationMs : 0,
    ingest,
    coordinator,
    epoch,
    copies: holdersOf(placed.stream, peers),
    viewers: audience?.viewers ?? null,
    sites: audience?.sites ?? null,
    bySite: peers.find(({ peer }) => peer === coordinator)?.streams[id]?.counters.sites ?? [],
    originBytes: counters.reduce((sum, one) => sum + one.originBytes, 0),
    originCopies: mediaRate === 0 ? null : originRate / mediaRate,
    originSlots,
    droppedRenditions,
    isFull,
    urls,
  };
}

function stateOf(placed: PlacedStream, peers: readonly VideoPeer[]): Pick<StreamReport, 'state' | 'problem'> {
  const { stream, placement } = placed;
  if (stream.isStopped) return { state: 'stopped', problem: '' };
  if (stream.source.kind === 'file') return fileStateOf(placed, peers);
  if (stream.isEnded) return { state: stream.isRecorded ? 'ending' : 'ended', problem: '' };

  const isReceiving = peers.some(
    ({ peer, streams }) => peer === placement.ingest && streams[stream.id]?.port === 'receiving',
  );
  if (stream.source.kind === 'srt' && !isReceiving) return portStateOf(placed, peers);

  const ingest = peers.find(({ peer }) => peer === placement.ingest);
  const state = ingest?.streams[stream.id];
  const problem = ingest === undefined ? ingestProblemOf(placed, peers) : (state?.problem ?? '');
  if (problem !== '') return { state: 'failing', problem };
  if (state?.isListening) return { state: 'waiting', problem };
  return { state: state?.epoch === placement.epoch ? 'live' : 'starting', problem };
}

/** One open port is enough for an encoder. */
function portStateOf({ stream }: PlacedStream, peers: readonly VideoPeer[]): Pick<StreamReport, 'state' | 'problem'> {
  const states = peers.map(({ streams }) => streams[stream.id]);
  const open = states.filter((one) => one?.port === 'open' || one?.port === 'receiving');
  if (open.length > 0) return { state: 'waiting', problem: open.find((one) => one?.problem)?.problem ?? '' };

  const problem = states.every((one) => one?.problem) ? states[0]?.problem : undefined;
  return problem ? { state: 'failing', problem } : { state: 'starting', problem: '' };
}

function recordingOf(
  { stream, placement }: PlacedStream,
  peers: readonly VideoPeer[],
): NonNullable<StreamReport['recording']> {
  const recorders = peers.filter(({ peer }) => placement.copies.includes(peer));
  if (recorders.length === 0 && placement.copies.length > 0)
    return { peers: [], problem: `none of the peers ${placement.copies.join(', ')} runs` };

  const problemOf = ({ streams }: VideoPeer): string => streams[stream.id]?.recording?.problem ?? '';
  const failed = recorders.find(problemOf);
  return {
    peers: recorders.filter((one) => problemOf(one) === '').map(({ peer }) => peer),
    problem: failed ? `peer ${failed.peer}: ${problemOf(failed)}` : '',
  };
}

function ingestProblemOf({ stream: { source }, placement }: PlacedStream, peers: readonly VideoPeer[]): string {
  if (placement.ingest !== '') return `its ingest peer ${placement.ingest} does not answer`;
  const candidates = peers.filter(({ peer }) => source.kind !== 'listen' || peer === source.peer);
  const isHopeless = placement.coordinator !== '' && candidates.every(({ ffmpegProblem }) => ffmpegProblem !== '');
  return (isHopeless && candidates[0]?.ffmpegProblem) || '';
}

function fileStateOf(
  { stream, placement }: PlacedStream,
  peers: readonly VideoPeer[],
): Pick<StreamReport, 'state' | 'problem'> {
  if (holdersOf(stream, peers).length > 0) {
    const failed = peers.find(({ peer, streams }) => placement.copies.includes(peer) && streams[stream.id]?.problem);
    return { state: 'ready', problem: failed ? `peer ${failed.peer}: ${failed.streams[stream.id]!.problem}` : '' };
  }
  if (placement.copies.length === 0) return { state: 'starting', problem: '' };

  // The recorders verify their files before they report a copy.
  const isVerifying = peers.some(
    ({ peer, streams }) => placement.copies.includes(peer) && streams[stream.id]?.problem === '',
  );
  if (stream.isRecorded && isVerifying) return { state: 'ending', problem: '' };
  return { state: 'failing', problem: 'no running peer has the file. Start one that had it, or publish it again' };
}
