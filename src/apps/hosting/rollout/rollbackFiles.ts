import { type App, type Release, releaseOf } from '../app.ts';
import { shortDigest } from '../containers/imageOrder.ts';
import type { Host } from '../instance.ts';
import { rollbackFilesMsMax } from '../limits.ts';
import type { AppSnapshot } from '../placement.ts';
import { runsCode, type StoredService } from '../service/index.ts';

/** Returns the earlier release to which a rollback is under way. Peers have not kept it ready to start. */
export function rollbackTargetOf(app: App): Release | undefined {
  const { rollout, live } = app;
  const isRollback = rollout?.rolledBackBy !== undefined && rollout.phase === 'replacing' && rollout.to !== live;

  return isRollback ? releaseOf(app, rollout.to) : undefined;
}

/** SLOW-3: whether single instances keep serving, because their peers still unpack or install the target of a rollback. */
export function isPreparingRollback({ app, placed, hosts, ageMs }: AppSnapshot): boolean {
  const target = rollbackTargetOf(app);
  if (target === undefined || ageMs(`rollback ${target.number} ${app.rollout!.sinceMs}`) > rollbackFilesMsMax)
    return false;

  return placed.instances.some(({ service: name, peer, release, isDone }) => {
    const service = target.services.find((one) => one.name === name && runsCode(one));
    const host = hosts.find((one) => one.peer === peer);
    if (isDone || release === target.number || service === undefined || host === undefined) return false;

    return isPreparing(host, target, service);
  });
}

function isPreparing({ unpacked, installed = [], hasRoom }: Host, { files }: Release, service: StoredService): boolean {
  if (unpacked === undefined || !hasRoom) return false;

  const image = service.container?.image;
  return image === undefined ? !installed.includes(files) : !unpacked.includes(shortDigest(image.digest));
}
