import { LogFollower, type LogWindow, refusalIn } from '../../management/httpApi/client/index.ts';
import type { PeerReport } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { SystemClient } from '../connection/systemClient.ts';
import { parseDuration } from '../core/duration.ts';
import { Exit } from '../core/exit.ts';
import { logMsMax } from '../core/limits.ts';

/** Returns the time that `--since` names: one ago such as `10m` or `1h30m`, or one in UTC as the logs show it. */
export function sinceMsOf(text: string, nowMs: number, option = '--since'): number {
  const agoMs = parseDuration(text);
  if (agoMs !== undefined) return nowMs - agoMs;

  const [, day, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.]+)(Z|[+-]\d\d:\d\d)?)?$/.exec(text) ?? [];
  const atMs = day === undefined ? Number.NaN : Date.parse(`${day}T${time}${zone}`);
  // `Date.parse` takes February 30 for a day in March.
  if (Number.isNaN(atMs) || new Date(day!).getUTCDate() !== Number(day!.slice(-2)))
    throw new Exit(
      2,
      `Invalid option ${option}: ${text}. Use a duration such as 10m or 2h, or a time in UTC such as 2026-12-21T03:00.`,
    );

  return atMs;
}

/** The logs of an application on all peers. */
export class AppLogs extends LogFollower {
  constructor(name: string, part: string | undefined, window: LogWindow, flags: PeerFlags) {
    const client = new SystemClient(flags);
    const silentPeers = new Set<string>();

    super(name, part, window, {
      peers: async () => (await client.status()).peers,
      bytesAt: (peer, path) =>
        bytesAt(client, peer, path).catch((error) => {
          if (error instanceof Exit) throw error;
          if (!silentPeers.has(peer.name))
            console.error(`Peer ${peer.name} does not answer, so its lines are missing. See selfman network.`);
          silentPeers.add(peer.name);
          return undefined;
        }),
    });
  }
}

/** Undefined if the peer has no such log any more. Throws if it does not answer, and an `Exit` if it forbids the request. */
async function bytesAt(client: SystemClient, peer: PeerReport, path: string): Promise<Buffer | undefined> {
  const response = await client.fetch(peer, path, { signal: AbortSignal.timeout(logMsMax) });
  if (response.status === 403) throw new Exit(1, await refusalIn(response));
  if (response.status === 503) throw new Error(await refusalIn(response));

  const bytes = Buffer.from(await response.arrayBuffer());
  return response.ok ? bytes : undefined;
}
