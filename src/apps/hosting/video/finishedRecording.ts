import type { PlacedStream, VideoPeer } from './stream.ts';

/** Returns an ended stream with its recording as the source; undefined until its recorders have finished. */
export function withFinishedRecording(
  { stream, placement }: PlacedStream,
  peers: readonly VideoPeer[],
): PlacedStream | undefined {
  if (!stream.isEnded || !stream.isRecorded || stream.source.kind === 'file') return undefined;

  const states = peers
    .filter(({ peer }) => placement.copies.includes(peer))
    .map(({ streams }) => streams[stream.id]?.recording);
  const absent = placement.copies.length - states.length;
  if (states.length === 0 || absent > 1 || states.some((one) => !one?.result && !one?.problem)) return undefined;

  const idle = { ...placement, ingest: '', ingestBootId: '' };
  const files = states.flatMap((one) => (typeof one?.result === 'object' ? one.result : []));
  const [longest] = files.sort((a, b) => b.durationMs - a.durationMs);
  if (longest !== undefined) return { stream: { ...stream, source: longest }, placement: idle };

  // An absent recorder may have the only segments.
  const isEmpty = absent === 0 && states.every((one) => one?.result === 'empty');
  return isEmpty ? { stream: { ...stream, isRecorded: false }, placement: { ...idle, copies: [] } } : undefined;
}
