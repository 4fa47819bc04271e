import { type App, type Release, releaseOf } from '../app.ts';
import { isStepIn } from '../containers/startOrder.ts';
import type { Host } from '../instance.ts';
import { regressionConfirmMs, releaseWatchMs } from '../limits.ts';
import type { AppSnapshot } from '../placement.ts';
import { type Container, hasInstances, isPublic, kindOf, type StoredService } from '../service/index.ts';
import { isYoungerThan } from './probation.ts';
import { rollbackTargetOf } from './rollbackTarget.ts';

/** How the live release fails, and the release that has served before it. */
export interface ReleaseFault {
  readonly release: number;
  readonly previous: number;
  readonly problem: string;
}

/** Returns a crash of the live release, or a path that some ingress has seen break with it. */
export function regressionOf(app: App, hosts: readonly Host[]): ReleaseFault | undefined {
  const { name, live, rollout } = app;
  const crash = rollout?.probation?.crash;
  const previous = releaseOf(app, live)?.replaces;
  if (crash !== undefined && previous) return { release: live, previous, problem: crash };

  const broken = hosts
    .flatMap(({ regressions = [] }) => regressions)
    .find((one) => one.app === name && one.release === live);
  return broken && { ...broken, problem: `${broken.path} fails, which v${broken.previous} has served` };
}

/** Returns why the release before may no longer fit the data; undefined if nothing can have migrated that. */
export function migrationIn(app: App, { release, previous }: ReleaseFault): string | undefined {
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

/** Returns to the release before if the new one crashes or has broken a path. A rollback is never undone, so this cannot oscillate. */
export function undoRegression(snapshot: AppSnapshot): App {
  const { app, hosts, wallMs, ageMs } = snapshot;
  const { rollout, live } = app;
  if (rollout?.phase !== 'live' || rollout.rolledBackBy !== undefined || app.isStopped) return app;

  const isRecent = isYoungerThan(releaseWatchMs + 2 * regressionConfirmMs, snapshot);
  const regression = regressionOf(app, hosts);
  if (!isRecent || regression === undefined || migrationIn(app, regression) !== undefined) return app;
  if (rollout.probation?.crash === undefined && ageMs(`regression ${live}`) < regressionConfirmMs) return app;

  const undone = { release: live, reason: regression.problem };
  const times = { sinceMs: wallMs, beganMs: wallMs };
  const by = 'the system';
  const back = rollbackTargetOf(app, { target: releaseOf(app, regression.previous)!, by, nowMs: wallMs });

  return { ...back.app, rollout: { to: back.to, phase: 'replacing', reason: '', rolledBackBy: by, undone, ...times } };
}
