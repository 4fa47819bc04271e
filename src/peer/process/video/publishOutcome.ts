import { fileCopies, type StreamSnapshot } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { StreamReport } from '../../../management/httpApi/index.ts';
import { streamReport } from './streamReports.ts';

/**
 * Returns the result of publishing the stream with this id; undefined while it is open. With `isLate`, peers that do
 * not serve it yet are no longer awaited.
 */
export function publishOutcome(
  id: string,
  { streams, peers }: StreamSnapshot,
  self: string,
  isLate: boolean,
): Result<StreamReport, string> | undefined {
  const placed = streams.find(({ stream }) => stream.id === id);
  if (placed === undefined) return isLate ? failure('the stream was removed, or the store is unreachable') : undefined;

  const { source } = placed.stream;
  const report = streamReport(placed, peers, self);
  if (report.state === 'stopped') return success(report);
  if (report.state === 'failing') return failure(report.problem);
  if (report.state === 'starting' || report.coordinator === '') return undefined;

  if (source.kind === 'file') {
    const wanted = Math.min(fileCopies, peers.length);
    const unable = peers.filter(
      ({ peer, freeBytes, streams }) =>
        !report.copies.includes(peer) && (freeBytes < source.bytes || streams[id]?.problem),
    );
    const reasons = unable.map(
      ({ peer, streams }) => `${peer}: ${streams[id]?.problem || 'its disk is full. Free some space'}`,
    );
    if (peers.length - unable.length < wanted) return failure(`the file needs ${wanted} copies. Peer ${reasons[0]}`);
    if (report.copies.length < wanted) return undefined;
  }

  const isOpening = peers.some(({ streams }) => streams[id]?.port === 'closed' && streams[id].problem === '');
  if (isOpening && !isLate) return undefined;

  const isServed = peers.every(({ streams }) => (report.state === 'waiting' ? streams[id] : streams[id]?.renditions));
  return isServed || isLate ? success(report) : undefined;
}

/** Returns the result of ending a stream; undefined while it is open. */
export function endOutcome(
  name: string,
  { streams, peers }: StreamSnapshot,
  self: string,
): Result<StreamReport, string> | undefined {
  const placed = streams.find(({ stream }) => stream.name === name);
  if (placed === undefined) return failure('the stream was removed');

  const { id, source, isEnded, isRecorded } = placed.stream;
  const report = streamReport(placed, peers, self);
  const hasEnded = report.state === 'stopped' || peers.every(({ streams }) => streams[id]?.hasEnded);
  if (source.kind !== 'file') return isEnded && hasEnded && !isRecorded ? success(report) : undefined;

  const isSettled = peers.every(({ peer, streams: { [id]: state } }) => {
    if (!state?.renditions || state.recording !== undefined) return false;
    return state.hasCopy || state.problem !== '' || !placed.placement.copies.includes(peer);
  });
  return isSettled && report.copies.length > 0 ? success(report) : undefined;
}
