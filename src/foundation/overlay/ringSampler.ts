import { component } from '../component/index.ts';
import type { World } from '../world/index.ts';
import { Sampling } from './gossip/index.ts';
import { sampleEveryMs } from './limits.ts';
import { Ring, type Surroundings } from './ring/index.ts';

/**
 * Offers the pointers and the successor of a node as its partners for gossip. The node has connections to them anyway,
 * and they lead to all nodes again as soon as two rings have merged. Introductions are ignored.
 */
export const RingSampler = component('ring sampler', {
  provides: { sampling: Sampling },
  requires: { ring: Ring },
  setup: ({ provides: { sampling }, requires: { ring }, ref, onStart }, { timer }: Pick<World, 'timer'>) => {
    const reply = ref(({ place, successors, pointers }: Surroundings) => {
      const byAddress = new Map([...successors.slice(0, 1), ...pointers].map((one) => [one.address, one]));
      byAddress.delete(place.self.address);
      sampling.emit.sampled({ peers: [...byAddress.values()] });
    });
    const tick = ref(() => {
      ring.emit.survey({ reply });
      timer.after(sampleEveryMs, tick);
    });
    onStart(() => tick.tell());
  },
});
