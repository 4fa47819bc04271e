import { Counter, Gauge, type Registry } from 'prom-client';
import type { StreamCounters } from '../../../apps/hosting/index.ts';

/** Adds the video streams that this peer serves, by name. */
export function addStreamMetrics(registry: Registry, streams: ReadonlyMap<string, StreamCounters>): void {
  if (streams.size === 0) return;

  const options = (name: string, help: string) => ({
    name: `selfman_video_${name}`,
    help,
    labelNames: ['stream'],
    registers: [registry],
  });
  const bytes = new Counter(
    options('origin_bytes_total', 'Bytes of HTTP bodies and WebSocket messages sent to viewers'),
  );
  const sockets = new Gauge(options('sockets', 'WebSockets of viewers on this peer'));
  const viewers = new Gauge(options('viewers', 'Viewers on all peers. Only the coordinator reports them'));
  const sites = new Gauge(options('sites', 'Public addresses of those viewers'));

  for (const [stream, { audience, ...counters }] of streams) {
    bytes.inc({ stream }, counters.originBytes);
    sockets.set({ stream }, counters.sockets);
    if (audience === undefined) continue;
    viewers.set({ stream }, audience.viewers);
    sites.set({ stream }, audience.sites);
  }
}
