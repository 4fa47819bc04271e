/** Peer-to-peer delivery for hls.js: `createSwarm(url).attach(new Hls(swarm.config))`. See docs/operate/video.md. */
import { Swarm, type SwarmOptions } from './swarm.ts';

export type { StreamInfo } from '../../video/stream/index.ts';
export type { SwarmStats } from '../../video/swarm/index.ts';
export type { Swarm, SwarmOptions } from './swarm.ts';

/** `url` is that of the stream's page, such as `https://example.org/.tv/talk`. */
export function createSwarm(url: string | URL, options?: SwarmOptions): Swarm {
  return new Swarm(url, options);
}
