import { failure, type Result, success } from '../../foundation/base/index.ts';
import { type StreamStatus, streamPaths } from '../stream/index.ts';
import { statusMsMax } from './limits.ts';
import { fetchInfo, type InfoError } from './webHost.ts';

export async function fetchStatus(url: URL): Promise<Result<StreamStatus, InfoError>> {
  try {
    const response = await fetch(new URL(streamPaths.status, url), { signal: AbortSignal.timeout(statusMsMax) });
    if (response.ok) return success((await response.json()) as StreamStatus);
  } catch {
    return failure({ status: 0, message: `Cannot get the stream from ${url.host}.` });
  }

  // Older peers serve only the description.
  const found = await fetchInfo(url);
  if (!found.ok) return found;

  const { isLive, title = '' } = found.value;
  return success({ phase: isLive ? 'live' : 'ended', title, hasRecording: !isLive });
}
