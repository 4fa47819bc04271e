import { frameBytes } from '../../dist/foundation/world/index.js';
import { holderIn } from './routedCluster.mjs';

/** Counts every byte that a cluster's peers send: frames with their headers, and 40 bytes for IP and TCP. */
export function meterBytes({ universe: { network } }) {
  const meter = { bytes: 0, frames: 0 };
  const transmit = network.transmit.bind(network);
  network.transmit = (from, to, frame) => {
    meter.bytes += frameBytes(frame) + 40;
    meter.frames++;
    transmit(from, to, frame);
  };
  return meter;
}

/**
 * Peers crash and others join at random moments, so that the mean lifetime is `lifetimeMs` and the number of peers
 * stays the same. Random peers look up random keys. `overlaps` is called every 100 ms.
 */
export function churn(cluster, { lifetimeMs, forMs, lookupsPerSecond, overlaps }) {
  const { universe, random } = cluster;
  const meanMs = lifetimeMs / cluster.alive.length;
  const result = { joins: 0, crashes: 0, sent: 0, right: 0, wrong: 0, samples: 0, overlapping: 0, overlappingMost: 0 };
  const endMs = universe.nowMs + forMs;
  const again = (meanDelayMs, run) => {
    const delayMs = -Math.log(1 - random.fraction()) * meanDelayMs;
    universe.after(delayMs, () => {
      if (universe.nowMs > endMs) return;
      run();
      again(meanDelayMs, run);
    });
  };
  again(meanMs, () => {
    result.crashes++;
    random.pick(cluster.alive).host.crash();
  });
  again(meanMs, () => {
    result.joins++;
    cluster.add(random.pick(cluster.alive).self.address);
  });
  again(1_000 / lookupsPerSecond, () => lookUp(cluster, result));
  sample(cluster, endMs, result, overlaps);
  universe.run(endMs + 15_000);
  return { ...result, overlapping: result.overlapping / result.samples };
}

function lookUp(cluster, result) {
  const from = cluster.random.pick(cluster.alive);
  const key = cluster.drawKey();
  result.sent++;
  const done = (found) => {
    if (found.kind !== 'found') return;
    if (holderIn(cluster.inOrder(), key).self.id === found.owner.id) result.right++;
    else result.wrong++;
  };
  from.find?.tell({ key, done });
}

function sample(cluster, endMs, result, overlaps) {
  if (cluster.universe.nowMs > endMs) return;
  const count = overlaps(cluster);
  result.samples++;
  result.overlapping += count;
  result.overlappingMost = Math.max(result.overlappingMost, count);
  cluster.universe.after(100, () => sample(cluster, endMs, result, overlaps));
}
