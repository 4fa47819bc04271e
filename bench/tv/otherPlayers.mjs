// Headless players for plain HTTP and p2p-media-loader. They follow the playlist as hls.js does, at our latency.
import * as webRtc from 'node-datachannel/polyfill';
import { WebSocket } from 'ws';
import { pause } from '../shared/realSystem.mjs';
import { rivalModules } from './rivalPackages.mjs';

const segmentSeconds = 2;
const latencySeconds = 5;

async function playlistOf(url) {
  const text = await (await fetch(`${url}/0.m3u8`)).text();
  const first = Number(/MEDIA-SEQUENCE:(\d+)/.exec(text)[1]);
  return [...text.matchAll(/^\w+\.m4s$/gm)].map(([name], i) => {
    const [externalId, segmentUrl] = [first + i, `${url}/${name}`];
    const startTime = externalId * segmentSeconds;
    return { runtimeId: segmentUrl, url: segmentUrl, externalId, startTime, endTime: startTime + segmentSeconds };
  });
}

/** Plays until the process ends. `loader` gets each playlist and the position, and loads segments. */
export function play(url, loader) {
  const player = { stalls: 0 };
  let [playlist, emptyMs, bufferedTo] = [[], undefined, 0];
  const reload = async () => {
    const before = playlist.at(-1)?.externalId;
    playlist = await playlistOf(url);
    loader.onPlaylist?.(playlist);
    setTimeout(reload, playlist.at(-1).externalId === before ? 1_000 : 2_000);
  };
  const position = () => bufferedTo - Math.max(0, (emptyMs ?? 0) - performance.now()) / 1_000;
  void reload().then(async () => {
    bufferedTo = playlist.at(-1).endTime - latencySeconds;
    setInterval(() => loader.onPosition?.(position()), 250);
    for (;;) {
      const segment = playlist.find(({ endTime }) => endTime > bufferedTo);
      if (segment === undefined || !(await loader.load(segment).catch(() => false))) {
        await pause(50);
        continue;
      }
      if (performance.now() > emptyMs) player.stalls++;
      emptyMs = Math.max(performance.now(), emptyMs ?? 0) + 1_000 * (segment.endTime - bufferedTo);
      bufferedTo = segment.endTime;
    }
  });
  return player;
}

export const plainLoader = { load: async ({ url }) => (await fetch(url)).arrayBuffer() };

/** The library changes the descriptions that it gets, which those of the polyfill do not allow. */
class PeerConnection extends webRtc.RTCPeerConnection {
  createOffer = async () => (await super.createOffer()).toJSON();
  createAnswer = async () => (await super.createAnswer()).toJSON();
}

/** `number` gives each viewer a copy of the module, which holds its peer id. */
export async function rivalLoader(url, number, config) {
  const { RTCSessionDescription, RTCIceCandidate, RTCError } = webRtc;
  const globals = { RTCPeerConnection: PeerConnection, RTCSessionDescription, RTCIceCandidate, RTCError, WebSocket };
  Object.assign(globalThis, globals, { window: globalThis, location: { protocol: 'http:' } });
  globalThis.navigator ??= { userAgent: 'Node' };
  const { Core } = await import(
    new URL(`p2p-media-loader-core/dist/p2p-media-loader-core.es.js?${number}`, rivalModules)
  );
  const core = new Core({ ...config, swarmId: 'test', rtcConfig: { iceServers: [] } });
  core.setManifestResponseUrl(`${url}/master.m3u8`);
  core.addStreamIfNoneExists({ runtimeId: 'main', type: 'main', index: '0' });
  core.setIsLive(true);
  core.setActiveLevelBitrate(664_000);
  return {
    onPlaylist(playlist) {
      const known = [...core.getStream('main').segments.keys()];
      const gone = known.filter((id) => !playlist.some(({ runtimeId }) => runtimeId === id));
      core.updateStream(
        'main',
        playlist.filter(({ runtimeId }) => !known.includes(runtimeId)),
        gone,
      );
    },
    onPosition: (seconds) => core.updatePlayback(seconds, 1),
    load: ({ runtimeId }) =>
      new Promise((onSuccess, onError) => core.loadSegment(runtimeId, { onSuccess, onError }).catch(onError)),
  };
}
