import type { RuntimeChannel } from './runtimeChannel.ts';

/** The channels at one port side, in order of connection. Most have none or one, but a hub can have thousands. */
export type PortChannels = RuntimeChannel | Set<RuntimeChannel> | undefined;

const none: readonly RuntimeChannel[] = [];

export function eachChannel(portChannels: PortChannels): Iterable<RuntimeChannel> {
  if (portChannels === undefined) return none;
  return portChannels instanceof Set ? portChannels : [portChannels];
}

export function countEnds(portChannels: PortChannels): number {
  if (portChannels === undefined) return 0;
  return portChannels instanceof Set ? portChannels.size : 1;
}

export function withEnd(portChannels: PortChannels, channel: RuntimeChannel): PortChannels {
  if (portChannels === undefined) return channel;
  if (portChannels instanceof Set) return portChannels.add(channel);
  return new Set([portChannels, channel]);
}

export function withoutEnd(portChannels: PortChannels, channel: RuntimeChannel): PortChannels {
  if (portChannels instanceof Set) portChannels.delete(channel);
  return portChannels === channel ? undefined : portChannels;
}
