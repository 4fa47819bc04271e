import type { Duplex } from 'node:stream';
import type { StreamOptions } from '../../../foundation/network/index.ts';
import type { Path } from '../../../foundation/network/protocol/index.ts';

/** The runner of another peer. */
export interface RemoteRunner {
  readonly peer: string;
  /** The address from its report. It is dialled only if that peer is older than version 0.5.0. */
  readonly relay: string;
}

/** The one way in which requests, databases, folders and video reach another peer. */
export interface PeerDialer {
  /** Returns a paused stream on which both runners have authenticated. Rejects at once if no path works. */
  connect(runner: RemoteRunner, options?: StreamOptions): Promise<Duplex>;
  /** Returns the best path to a peer, whether or not it works. `older`: that peer has no channels. */
  pathTo(peer: string): Path | 'older' | undefined;
}
