/** The access rules of an application, for inbound requests and outbound connections. */
import type { App, AppPlan, Release } from '../app.ts';
import type { HostReport } from '../instance.ts';
import { withFormerAccess } from '../migrations/formerAccess.ts';
import { kindOf, type StoredService } from '../service/index.ts';

/** The rules of a route that the ingress checks where a request enters the system. */
export interface RouteAccess {
  /** Further names of its application. It answers them like `APP.localhost`, but for everyone. */
  readonly inheritedNames?: readonly string[] | undefined;
  /** Its names are not migrated yet, so it answers each one whose first label is its application. */
  readonly hasUnknownNames?: true;
  /** COPY-1: only `APP.localhost` leads to it. */
  readonly isPrivate?: true;
  /** It takes passwords without TLS. */
  readonly allowsPlainHttp?: true;
}

type Copy = Pick<App, 'dataFrom' | 'isRehearsal'>;

export function routeAccessOf(app: Copy, release: Release, name: string): RouteAccess {
  const settled = withFormerAccess(release, app, []);
  const service = settled.services.find((one) => one.name === name);

  return {
    ...(release.inheritedNames && { inheritedNames: release.inheritedNames }),
    ...(settled !== release && { hasUnknownNames: true }),
    ...(service && isPrivateIn(app, settled, service) && { isPrivate: true }),
    ...(service?.allowsPlainHttp && { allowsPlainHttp: true }),
  };
}

/** COPY-1: whether a service has the data of another application, and neither a password nor the right to be public. */
export function isPrivateIn(app: Copy, plan: AppPlan | undefined, { basicAuth }: StoredService): boolean {
  if (app.dataFrom === undefined || basicAuth !== undefined) return false;

  return plan === undefined || !withFormerAccess(plan, app, []).copies?.isPublic;
}

/** COPY-1 and UPDATE-1: whether its programs reach only the services of their application. */
export function isOfflineIn(app: Copy, plan: AppPlan): true | undefined {
  const isOfflineCopy = app.dataFrom !== undefined && !withFormerAccess(plan, app, []).copies?.isOnline;

  return app.isRehearsal || isOfflineCopy || undefined;
}

/** COPY-1: returns why no peer could keep the plan of a copy offline. */
export function offlineProblem({ services, copies }: AppPlan, hosts: readonly HostReport[]): string | undefined {
  const processes = services.filter((one) => kindOf(one) === 'process');
  if (copies?.isOnline || processes.length === 0) return undefined;

  const advice = 'To let it reach the outside, add this to its file: copies: { online: true }';
  const open = processes.find(({ isolation }) => isolation === 'none');
  if (open !== undefined) return `a copy of real data stays offline, but ${open.name} has isolation: none. ${advice}`;

  const lacksRoot = hosts.length > 0 && hosts.every((host) => host.lacksRoot);
  return lacksRoot ? `a copy of real data stays offline, which needs peers that run as root. ${advice}` : undefined;
}
