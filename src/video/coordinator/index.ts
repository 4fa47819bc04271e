/** The peers' side of the viewer protocol: a hub on each peer, and one coordinator for each stream. */
export { Coordinator, type HubListener } from './coordinator.ts';
export { Hub, type HubHost, type SocketListener } from './hub.ts';
export { roundMs, viewerMessageBytesMax } from './limits.ts';
export { type HubEvent, type HubOrder, hubEvent, hubOrder } from './messages.ts';
