import type { PeerFetch } from '../../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { PlanCopyParts, PointTakerParts, RestorePoints } from '../points/index.ts';
import type { HostRunner } from '../runtime/index.ts';
import { peerRequestMsMax } from './limits.ts';

/** The parts of a peer that only updates need. */
export interface UpdateHost {
  /** Missing if this peer runs no applications. It then owns none of these workflows. */
  readonly runner: Pick<HostRunner, 'runJob'> | undefined;
  readonly pullImages: HostedApps['pullImages'];
  readonly fetch: PeerFetch;
  status(): Promise<Pick<StatusReport, 'peers'>>;
}

export interface UpdateParts extends Omit<PointTakerParts, 'backups'>, UpdateHost, PlanCopyParts {
  readonly seal: SecretSeal;
  points(): Pick<RestorePoints, 'planOfNow'>;
  /** Whether a peer is absent that has not left. Its instances are in no report. */
  lacksPeer(): Promise<boolean>;
  /** Makes this peer read the records of applications and data at once. */
  changed(): void;
}

/** Reads a path of a peer; undefined without a successful response. */
export type PeerReader = (path: string) => Promise<string | undefined>;

export async function readersOfPeers({ status, fetch }: UpdateHost): Promise<readonly PeerReader[]> {
  const alive = (await status()).peers.filter((peer) => peer.status === 'alive' && !peer.isWithoutData);

  return alive.map((peer) => async (path) => {
    try {
      const response = await fetch(peer, path, { signal: AbortSignal.timeout(peerRequestMsMax) });
      const text = await response.text();
      return response.ok ? text : undefined;
    } catch {
      return undefined;
    }
  });
}
