import { must } from '../../src/foundation/base/index.ts';
import { component, type System } from '../../src/foundation/component/index.ts';
import { ferryProtocol, type Offer, RemoteComponents } from '../../src/foundation/component/remote/index.ts';
import type { World } from '../../src/foundation/world/index.ts';
import { type PeerRun, type SimulatedHost, Universe } from '../../src/foundation/world/simulated/index.ts';

/** The context that a peer's root receives in its setup. */
export type RootContext = Parameters<Parameters<typeof component>[1]['setup']>[0];

/** The components of one peer. */
export interface Parts {
  readonly context: RootContext;
  readonly system: System;
  readonly world: World;
  /** To be called once the peer is set up. */
  readonly remoteComponents: () => RemoteComponents;
}

/** The components that one peer offers, and its action once it can host remote components. */
export interface Part {
  readonly offers?: (parts: Parts) => readonly Offer[];
  readonly act?: (context: RootContext, remoteComponents: RemoteComponents, parts: Parts) => void;
}

/** Peers with a ferry each, over a simulated network. */
export class Archipelago {
  readonly universe: Universe;
  readonly hosts: Record<string, SimulatedHost> = {};

  constructor(parts: Readonly<Record<string, Part>>, network = {}) {
    this.universe = new Universe({ seed: 1, network });
    for (const [name, part] of Object.entries(parts)) {
      const host = this.universe.addHost(name, (run) => board(run, part));
      this.hosts[name] = host;
      host.start();
    }
  }

  faults(): readonly string[] {
    return this.universe.faults.map(({ host, fault }) => `${host}: ${(fault.error as Error).message}`);
  }
}

function board({ system, platform }: PeerRun, { offers, act }: Part): void {
  const root = component('root', {
    setup: (context) => {
      let aboard: RemoteComponents | undefined;
      const parts = {
        context,
        system,
        world: platform.world,
        remoteComponents: () => must(aboard, () => 'no ferry yet'),
      };
      const remoteComponents = new RemoteComponents(platform.world, offers?.(parts) ?? []);
      aboard = remoteComponents;
      const transport = context.create(platform.transport({ remoteComponents: ferryProtocol })).provides;
      context.attach(transport.links).emit.setSystem({ systemId: 'cafe'.repeat(4) });
      context.connect(transport.remoteComponents, context.create(remoteComponents.component).requires.network);
      act?.(context, remoteComponents, parts);
    },
  });
  system.create(root).start();
}
