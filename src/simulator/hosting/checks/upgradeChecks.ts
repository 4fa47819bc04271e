import { isUnderWay } from '../../../management/httpApi/index.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { hashOfPackage } from '../peer/programModel.ts';
import { watchRecord } from './recordChanges.ts';

/** Checks each change of the record of the upgrade. */
export function checkUpgrades(world: HostingWorld): void {
  const { log, machines } = world;

  watchRecord(
    world,
    () => world.upgrade(),
    (before, after) => {
      const { phase, hash, peers, reason } = after!;
      log.note('store', 'upgrade', `${phase} ${peers.map(({ name, state }) => `${name}=${state}`)} ${reason ?? ''}`);

      if (peers.filter(({ state }) => state === 'restarting').length > 1)
        log.violate('UP-4: two peers restart for an upgrade at the same time');

      if (isUnderWay(after!) || phase === before?.phase) return;

      if (phase === 'done' && hash !== hashOfPackage('good')) log.violate('UP-6: a faulty package has stayed');
      if (new Set(machines.map(({ committedHash }) => committedHash)).size > 1)
        log.violate('UP-6: an upgrade has ended while the peers would start different versions');
    },
  );
}
