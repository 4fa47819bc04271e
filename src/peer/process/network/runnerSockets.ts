import type { ChildSockets } from '../../../apps/runner/index.ts';
import type { PeerNetwork } from '../../../foundation/network/index.ts';

export type RunnerSockets = ChildSockets<Pick<PeerNetwork, 'connect' | 'demand'>>;
