import { type App, type Release, releaseOf } from '../app.ts';
import { isStepIn } from '../containers/startOrder.ts';
import type { Host } from '../instance.ts';
import { regressionConfirmMs, releaseWatchMs } from '../limits.ts';
import type { AppSnapshot } from '../placement.ts';
import { type Container, hasInstances, isPublic, kindOf, type StoredService } from '../service/index.ts';
import type { Regression } from './pathWatch.ts';
import { rollbackTargetOf } from './rollbackTarget.ts';

/** Returns a path that some ingress has seen break with the live release. */
export function regressionOf({ name, live }: App, hosts: readonly Host[]): Regression | undefined {
  return hosts
    .flatMap(({ regressions = [] }) => regressions)
    .find(({ app, release }) => app === name && release === live);
}

export function textOfRegression({ path, previous }: Regression): string {
  return `${path} fails, which v${previous} has served`;
}

/** Returns why the release before may no longer fit the data; undefined if nothing can have migrated that. */
export function migrationIn(app: App, { release, previous }: Regression): string | undefined {
  const next = releaseOf(app, release)!;
  const old = releaseOf(app, previous);
  if (old === undefined) return `v${previous} is no longer kept`;
  if (next.prepare !== '' || next.services.some((one) => isStepIn(next, one)))
    return 'its release step may have migrated data';

  const codeOf = ({ files, services }: Release, { name }: StoredService): string | undefined => {
    const service = services.find((one) => one.name === name);
    return service && (kindOf(service) === 'process' ? files : service.container && codeIn(service.container));
  };

  const changed = next.services.find((one) => codeOf(next, one) !== codeOf(old, one) && touchesData(one, next));
  return changed && `the new version of ${changed.name} may have migrated data`;
}

/** Mounted files may be its source. */
function codeIn({ image, entrypoint, command, mounts }: Container): string {
  const hashes = mounts.flatMap((mount) => ('deployed' in mount ? (mount.deployed?.hash ?? []) : []));

  return JSON.stringify([image?.digest, entrypoint, command, hashes]);
}

/** A container reaches all others without naming them. The volume of a public one, such as a proxy, is its own. */
export function touchesData(service: StoredService, { services }: Release): boolean {
  const isUsed = (other: StoredService): boolean =>
    other === service || service.uses.includes(other.name) || (kindOf(service) === 'container' && !isPublic(other));

  return services.some((other) => isUsed(other) && (other.keep !== undefined || !hasInstances(other)));
}

/** Returns to the release before if the new one has broken a path. A rollback is never undone, so this cannot oscillate. */
export function undoRegression({ app, hosts, wallMs, ageMs }: AppSnapshot): App {
  const { rollout, live } = app;
  if (rollout?.phase !== 'live' || rollout.rolledBackBy !== undefined || app.isStopped) return app;

  // The first age begins again with each manager, and the wall clock may be wrong.
  const isRecent = Math.max(ageMs(`live ${live}`), wallMs - rollout.sinceMs) < releaseWatchMs + 2 * regressionConfirmMs;
  const regression = regressionOf(app, hosts);
  if (!isRecent || regression === undefined || migrationIn(app, regression) !== undefined) return app;
  if (ageMs(`regression ${live}`) < regressionConfirmMs) return app;

  const undone = { release: live, reason: textOfRegression(regression) };
  const times = { sinceMs: wallMs, beganMs: wallMs };
  const by = 'the system';
  const back = rollbackTargetOf(app, { target: releaseOf(app, regression.previous)!, by, nowMs: wallMs });

  return { ...back.app, rollout: { to: back.to, phase: 'replacing', reason: '', rolledBackBy: by, undone, ...times } };
}
