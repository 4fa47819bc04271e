import type { VideoPeer } from '../../../apps/hosting/index.ts';
import { formatAddress, isWildcard, splitAddress } from '../../../foundation/base/index.ts';
import type { EncoderAccess } from '../../../management/httpApi/index.ts';

/** Returns the URLs of the peers whose port for the stream with this id is open. */
export function encoderAccessOf(
  id: string,
  address: string,
  passphrase: string,
  peers: readonly VideoPeer[],
): EncoderAccess {
  const { host, port } = splitAddress(address);
  const listening = peers.filter(({ streams }) => (streams[id]?.port ?? 'closed') !== 'closed');

  const urls = listening.flatMap((one) =>
    (isWildcard(host) ? hostsOf(one) : [host]).map((own) => ({
      peer: one.peer,
      url: `srt://${formatAddress({ host: own, port })}?passphrase=${passphrase}`,
    })),
  );
  return { udpPort: port, urls };
}

/** Returns the hosts by which viewers and other peers reach a peer. Loopback is the last resort. */
function hostsOf({ url, relay }: VideoPeer): readonly string[] {
  const forViewers = url === '' ? [] : [new URL(url).hostname.replace(/^\[|\]$/g, '')];
  const hosts = [...new Set([...forViewers, splitAddress(relay).host])];
  const remote = hosts.filter((host) => !/^(127\.|::1$|localhost$)/.test(host));
  return remote.length > 0 ? remote : hosts;
}
