import type { Definition, Ports } from '../component/index.ts';
import type { Listener } from './listener.ts';
import type { Meter } from './meter.ts';
import type { Address, Links, Protocols } from './network.ts';
import type { Durability } from './storage.ts';
import type { Identity, World } from './world.ts';

/** The ports of a transport: `links`, and one for each protocol under its name in `P`. */
export type TransportPorts<P extends Protocols> = { readonly [K in keyof P]: P[K]['port'] } & {
  readonly links: typeof Links;
};

// biome-ignore lint/complexity/noBannedTypes: a component that requires no ports has no port names, which is what {} says.
type Provider<P extends Ports> = Definition<P, {}, void>;

/**
 * The services that a world provides to one run of a peer: its capabilities, and the components for network, clients
 * and disk. The real and the simulated world provide the same, so a peer is assembled in the same way in both. Create
 * each of these components once.
 */
export interface Platform {
  readonly identity: Identity;
  /** The address on which this peer listens for other peers. */
  readonly address: Address;
  readonly world: World;
  transport<P extends Protocols>(protocols: P): Provider<TransportPorts<P>>;
  readonly listener: Provider<{ readonly listener: typeof Listener }>;
  readonly durability: Provider<{ readonly durability: typeof Durability }>;
  /** Missing if this world measures nothing: then the load of the peer is unknown. */
  readonly meter?: Meter;
  /** Measures the memory of scripts. Missing if this world cannot: then their garbage counts too. */
  readonly heap?: { usedBytes(): number; collectGarbage(): void };
}
