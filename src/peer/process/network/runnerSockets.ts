import type { PeerNetwork } from '../../../network/index.ts';
import type { ChildSockets } from '../../../runner/index.ts';

export type RunnerSockets = ChildSockets<Pick<PeerNetwork, 'connect' | 'demand'>>;
