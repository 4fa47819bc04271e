import { WebSocket } from 'ws';
import { failure, type Result, success } from '../../foundation/base/index.ts';
import { fetchInfo, streamUrlOf, WebHost, type WebPlatform } from '../client/index.ts';
import { Playback, type PlaybackOptions } from '../playback/index.ts';
import type { StreamInfo } from '../stream/index.ts';

export interface HeadlessOptions extends Pick<PlaybackOptions, 'onSegment' | 'onEnd'> {
  /** The index of the rendition. Default: the highest one. */
  readonly rendition?: number | undefined;
  /** The local address of its WebSocket and its WebRTC connections. Default: any. */
  readonly bind?: string | undefined;
}

/** Starts to watch the stream whose page is at `url`. A failure is a sentence for the user. */
export async function startHeadless(
  url: URL,
  { bind, rendition, ...callbacks }: HeadlessOptions = {},
): Promise<Result<{ readonly info: StreamInfo; readonly playback: Playback }, string>> {
  const webRtc = await import('node-datachannel/polyfill').catch(() => undefined);
  if (webRtc === undefined)
    return failure('A headless viewer needs the optional package node-datachannel: npm install node-datachannel');

  const streamUrl = streamUrlOf(url);
  const found = await fetchInfo(streamUrl);
  if (!found.ok) return failure(found.error.message);

  const info = found.value;
  const highest = info.renditions.length - 1;
  if ((rendition ?? 0) > highest) return failure(`There is no rendition ${rendition}. Use 0 to ${highest}.`);

  // The polyfill uses this global when a channel fails, but does not define it.
  Object.assign(globalThis, { RTCError: webRtc.RTCError });
  const bound: object = bind === undefined ? {} : { bindAddress: bind };
  const platform = {
    createSocket: (address: string) => new WebSocket(address, bind === undefined ? {} : { localAddress: bind }),
    createPeer: (configuration: object) => new webRtc.RTCPeerConnection({ ...configuration, ...bound }),
  };

  // libdatachannel asks only one STUN server, which cannot show the class of a NAT.
  const host = new WebHost(platform as unknown as WebPlatform, streamUrl, {
    ...info,
    stunUrls: info.stunUrls.slice(0, 1),
  });
  const playback = new Playback(host, { ...callbacks, info, rendition: rendition ?? highest, mayUpload: true });
  return success({ info, playback });
}
