import { component, event, port } from '../component/index.ts';
import { Aggregates, type Estimate, gapBetween } from './gossip/index.ts';
import { Ring } from './ring/index.ts';

/** Estimates of the number of nodes and of their load. Every node gets approximately the same values. */
export const SizeEstimates = port('size', {
  requests: {
    /** Sets the load that this node contributes from the next epoch on. Any unit, not negative, initially 0. */
    report: event<{ readonly load: number }>(),
  },
  indications: {
    /** A settled estimate. There are several in each epoch, and none while the node is alone. */
    estimated: event<Estimate>(),
  },
});

/** Reports this node's share of the key space to the averages, and passes on the settled estimates. */
export const SizeEstimator = component('size estimator', {
  provides: { size: SizeEstimates },
  requires: { ring: Ring, aggregates: Aggregates },
  setup: ({ provides: { size }, requires: { ring, aggregates }, onStart }) => {
    const sample = { gap: 0, load: 0 };
    const report = (): void => aggregates.emit.report({ ...sample });
    onStart(report);
    ring.on.moved(({ self, predecessor }) => {
      // A node outside the ring contributes no gap: the others cover the key space, and its own would count it twice.
      sample.gap = predecessor === undefined || predecessor.id === self.id ? 0 : gapBetween(predecessor.id, self.id);
      report();
    });

    size.on.report(({ load }) => {
      sample.load = load;
      report();
    });

    aggregates.on.estimated((estimate) => {
      if (estimate.isSettled) size.emit.estimated(estimate);
    });
  },
});
