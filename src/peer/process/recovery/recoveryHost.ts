import type { Recovery } from '../backupRounds/index.ts';
import type { Root } from '../core/root.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { DataAdmin } from '../data/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { SystemPolicy } from '../records/index.ts';
import type { PeerSecurity } from '../security/index.ts';
import type { HostedStreams } from '../video/index.ts';
import type { OpenSource } from './recoverySource.ts';

/** The parts of a peer that a recovery fills. */
export interface RecoveryHost {
  readonly root: Root;
  readonly seal: SecretSeal;
  readonly apps: Pick<HostedApps, 'list'>;
  readonly data: DataAdmin;
  readonly policy: Pick<SystemPolicy, 'restore'>;
  readonly streams: Pick<HostedStreams['admin'], 'restore'>;
  /** Missing in a system without TLS and passwords. */
  readonly security: Pick<PeerSecurity, 'reseal' | 'rotate' | 'rotation'> | undefined;
  readonly recovery: Pick<Recovery, 'check' | 'fetchVideo'>;
  readonly openSource: OpenSource;
}
