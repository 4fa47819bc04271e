import { basicAuthProblem } from '../../../apps/hosting/document/index.ts';
import {
  type App,
  type AppPlan,
  type Container,
  coveredFilesProblem,
  gatedSettingIn,
  hasRequestLimits,
  imageVolumeProblem,
  keeperOf,
  lostFolderProblem,
  needsContainerLevel,
  needsNetworkLevel,
  releaseOf,
  renamedVolumeProblem,
  withImageVolumes,
  withKeepHistory,
  withVolumeFolders,
} from '../../../apps/hosting/index.ts';
import { isPublic, type StoredService, specOf } from '../../../apps/hosting/service/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { DataAdmin } from '../data/index.ts';
import type { AppRuntime, AppStore } from '../runtime/index.ts';
import { type Client, printLine } from '../runtime/index.ts';
import type { Deployment } from './appAdmin.ts';
import { withImages } from './imagePinning.ts';
import { withFreePorts } from './publicPortCheck.ts';
import { withManagedStores } from './storeReplacement.ts';

/** A deployment, and the parts of the peer that gets it. */
export interface Completion {
  readonly app: string;
  readonly deployment: Deployment;
  readonly mayLeaveData: boolean;
  readonly client: Client;
  readonly root: Root;
  readonly runtime: AppRuntime;
  readonly store: AppStore;
  readonly data: DataAdmin;
}

type Services = Result<readonly StoredService[], string>;
type Step = (services: readonly StoredService[], completion: Completion) => Services | Promise<Services>;

const defaultPort = 8080;
const steps: readonly Step[] = [withManagedStores, withImages, withHttpPorts, withPublicPorts, withFolders];

/** Adds to a plan what only the system knows. */
export async function completePlan(completion: Completion): Promise<Result<AppPlan, string>> {
  const plan: AppPlan = { ...completion.deployment.plan, hasClosedPorts: true };
  if (plan.services.some(hasRequestLimits) && !(await reachesLevel(completion.root, levelFor.overload)))
    return failure('rate_limits and max_body_size need the current version on all peers. Upgrade them first');

  if (plan.services.some(({ basicAuth }) => basicAuth) && !(await reachesLevel(completion.root, levelFor.basicAuth)))
    return failure('basic_auth needs the current version on all peers. Upgrade them first');

  const hasKeepLimit = plan.services.some(({ keepLimitBytes }) => keepLimitBytes);
  if (hasKeepLimit && !(await reachesLevel(completion.root, levelFor.volumeLimits)))
    return failure('keep_limit needs the current version on all peers. Upgrade them first');

  const setting = gatedSettingIn(plan);
  if (setting !== undefined && !(await reachesLevel(completion.root, levelFor.serviceSettings)))
    return failure(`${setting} needs the current version on all peers. Upgrade them first`);

  const hasResourceFields = plan.priority !== undefined || plan.sleepAfterMs !== undefined;
  if (hasResourceFields && !(await reachesLevel(completion.root, levelFor.resourceLoops)))
    return failure('priority and sleep need the current version on all peers. Upgrade them first');

  const hasNetworks = plan.services.some(({ container }) => container?.apartFrom);
  if (hasNetworks && !(await reachesLevel(completion.root, levelFor.safeDefaults)))
    return failure('separate networks need the current version on all peers. Upgrade them first');

  const mounts = plan.services.flatMap(({ container }) => container?.mounts ?? []);
  if (mounts.some((mount) => 'part' in mount) && !(await reachesLevel(completion.root, levelFor.safeDefaults)))
    return failure('writable files and nested paths need the current version on all peers. Upgrade them first');

  if (!needsContainerLevel(plan)) return checkedPlan(plan);

  const level = needsNetworkLevel(plan) ? levelFor.containerNetworks : levelFor.containers;
  if (!(await reachesLevel(completion.root, level)))
    return failure('this application needs the current version on all peers. Upgrade them first');

  let { services } = plan;
  for (const step of steps) {
    const next = await step(services, completion);
    if (!next.ok) return next;
    services = next.value;
  }

  return checkedPlan({ ...plan, services });
}

/** Lowers the priority of a plan to that of the live release, or to the default. */
export async function withKeptPriority(plan: AppPlan, before: App | undefined, client: Client): Promise<AppPlan> {
  const priority = Math.max(0, (before && releaseOf(before, before.live)?.priority) ?? 0);
  if ((plan.priority ?? 0) <= priority) return plan;

  await printLine(
    client,
    `The priority stays ${priority}, because a token cannot raise it. Deploy once as an operator.`,
  );
  return { ...plan, priority };
}

/** Only now is the HTTP port of each container known. */
function checkedPlan(plan: AppPlan): Result<AppPlan, string> {
  const problem = plan.services.map(basicAuthProblem).find((one) => one !== undefined);

  return problem === undefined ? success(plan) : failure(problem.replace(/\.$/, ''));
}

/** A container without a `port` is reached at the one that its image declares. */
function withHttpPorts(services: readonly StoredService[]): Services {
  const completed: StoredService[] = [];

  for (const service of services) {
    const { name } = service;
    const spec = specOf(service);
    const isUsed = isPublic(service) || services.some(({ uses }) => uses.includes(name));
    if (spec.kind !== 'container' || spec.container.port !== undefined || !isUsed) {
      completed.push(service);
      continue;
    }

    const ports = portsOf(spec.container);
    const port = ports.length === 1 ? ports[0] : ports.find((one) => one === 80);
    if (port === undefined)
      return failure(
        `the image of ${name} declares ${ports.length === 0 ? 'no port' : `the ports ${ports.join(', ')}`}. Name the one for requests with port`,
      );

    completed.push({ ...service, container: { ...spec.container, port } });
  }

  return success(completed);
}

/** A program that is built from a Dockerfile without `EXPOSE` is expected to listen at the variable PORT. */
function portsOf({ image, source, hasOnlyOwnVariables }: Container): readonly number[] {
  const isFree = image!.ports.length === 0 && source.kind === 'build' && !hasOnlyOwnVariables;
  return isFree ? [defaultPort] : image!.ports;
}

async function withPublicPorts(
  services: readonly StoredService[],
  { app, store, runtime, client }: Completion,
): Promise<Services> {
  const apps = await store.apps();
  if (apps === undefined) return failure(unreachable);

  return withFreePorts(services, { app, apps, ingress: runtime.ingress, note: (line) => printLine(client, line) });
}

async function withFolders(
  services: readonly StoredService[],
  { app, store, data, mayLeaveData }: Completion,
): Promise<Services> {
  const unshared = services.map(imageVolumeProblem).find((one) => one !== undefined);
  if (unshared !== undefined) return failure(unshared);

  const [apps, sets] = await Promise.all([store.apps(), data.list()]);
  if (apps === undefined || !sets.ok) return failure(unreachable);

  const folders = sets.value.flatMap((one) => (one.app === app && one.kind === 'folder' ? one.service : []));
  const known = apps.find(({ name }) => name === app);
  const releases = known?.releases.toReversed() ?? [];
  const earlier = releases.flatMap((release) => release.services).filter((one) => folders.includes(keeperOf(one)));

  const served = releases.filter(({ wasLive }) => wasLive).flatMap((release) => release.services);
  const listed = withKeepHistory(services, [...earlier.filter((one) => served.includes(one)), ...earlier]);
  if (!listed.ok) return listed;

  const complete = withVolumeFolders(listed.value.map(withImageVolumes), earlier, folders);
  if (!complete.ok || mayLeaveData) return complete;

  const live = releases.find(({ number }) => number === known?.live)?.services ?? [];
  const problem =
    releases.length === 0
      ? lostFolderProblem(complete.value, folders)
      : (renamedVolumeProblem(complete.value, live) ?? coveredFilesProblem(complete.value, live));

  return problem === undefined ? complete : failure(problem);
}
