/** The application in which a rehearsal runs. */
import {
  type App,
  appsMax,
  priorityMax,
  type Release,
  type ReleaseContent,
  releaseOf,
  releasesWithOtherServers,
  withRelease,
} from '../../../apps/hosting/index.ts';
import { neverSleeps } from '../../../management/autopilot/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { copyOf } from '../points/index.ts';
import { copyLifeMs, silentMigrationMsMax } from './limits.ts';

const { apps, previews } = systemRecords;
const oneInstance = { min: 1, max: 1 };

/** It waits for its data, and then starts the live release. It has the new one too, so that its files and images stay. */
export async function addRehearsalCopy(
  tx: RecordTransaction,
  name: string,
  original: App,
  content: ReleaseContent,
): Promise<void> {
  if ((await tx.list(apps)).size >= appsMax) throw new Error(`a system has at most ${appsMax} applications`);

  const next = withRelease(original, content, Date.now());
  const [live, candidate] = [original.live, next.rollout!.to].map((number) => copiedRelease(next, name, number));
  const others = releasesWithOtherServers(original, live!).map(({ number }) => ({
    ...copiedRelease(next, name, number),
    wasLive: false,
  }));
  const expiresMs = Date.now() + copyLifeMs;

  const { stops: _stops, ...copy } = copyOf(original, name, original.live, 'the system');
  const own = {
    releases: [...others, live!, candidate!],
    paused: original.paused,
    isRehearsal: true,
    expiresMs,
  } as const;
  tx.put(apps.at(name), withStartOf({ ...copy, ...own }, live!.number));
  tx.put(previews.at(name), { expiresMs, domains: [] });
}

function copiedRelease(app: App, name: string, number: number): Release {
  const { services, wasLive } = releaseOf(app, number)!;
  const copy = copyOf(app, name, number, 'the system').releases.at(-1)!;

  return {
    ...copy,
    number,
    wasLive,
    priority: -priorityMax,
    sleepAfterMs: neverSleeps,
    services: copy.services.map((service, i) => ({
      ...service,
      formerDomains: services[i]!.domains,
      instances: service.instances.max > 1 ? oneInstance : service.instances,
    })),
  };
}

/** The release starts as a first one, so a failure does not bring another one back. */
export function withStartOf(copy: App, number: number): App {
  const { prepare, wasLive } = releaseOf(copy, number)!;
  const phase = prepare === '' || wasLive ? 'replacing' : 'preparing';
  const times = { sinceMs: Date.now(), beganMs: Date.now() };
  const migrationMsMax = wasLive ? undefined : silentMigrationMsMax;

  return { ...copy, live: 0, rollout: { to: number, phase, reason: '', migrationMsMax, ...times } };
}

/** Its data goes as that of a preview does. */
export async function removeRehearsalCopy(tx: RecordTransaction, name: string): Promise<void> {
  const preview = await tx.get(previews.at(name));
  if (preview === undefined || preview.isEnding) return;

  tx.delete(apps.at(name));
  tx.put(previews.at(name), { ...preview, isEnding: true });
}
