import { type AppPlan, secretNamesOf } from './app.ts';
import { buildSecretsOf } from './containers/buildSecrets.ts';
import { releaseValuePrefix } from './references.ts';
import { authSecretsOf, isImageDatabase, runsCode, type StoredService, specOf } from './service/index.ts';

/** The variables that tell an instance where it listens and what it is. */
export const ownVariables = ['PORT', 'HOST', 'APP_NAME', 'APP_SERVICE', 'APP_INSTANCE', 'APP_RELEASE', 'APP_START_ID'];

/** The secret with the passwords of registries, as lines of `USER:PASSWORD@REGISTRY`. */
export const registrySecret = 'SELFMAN_REGISTRIES';

/** Whether only Selfman itself may read a secret. */
export function isReservedSecret(name: string): boolean {
  return name === registrySecret || name.startsWith(releaseValuePrefix);
}

export const variablePattern = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** Returns the variables that have the address of a service. */
export function urlVariablesOf({ service, isStore, isDatabase }: UsedService): readonly string[] {
  const common = isStore ? ['REDIS_URL'] : isDatabase ? ['DATABASE_URL'] : [];
  return [`${prefixOf(service)}_URL`, ...common];
}

/** Returns the names by which templates refer to the parts of the address of a service. */
export function addressPartsOf(service: string): Readonly<Record<AddressPart, string>> {
  const prefix = prefixOf(service);
  return {
    hostname: `${prefix}_HOST`,
    port: `${prefix}_PORT`,
    username: `${prefix}_USER`,
    password: `${prefix}_PASSWORD`,
    pathname: `${prefix}_NAME`,
  };
}

export type AddressPart = 'hostname' | 'port' | 'username' | 'password' | 'pathname';

function prefixOf(service: string): string {
  return service.toUpperCase().replaceAll('-', '_');
}

/** A service whose address an instance gets. `isStore`: keys in the system's own store. */
export interface UsedService {
  readonly service: string;
  readonly isStore: boolean;
  readonly isDatabase?: true;
  /** A database that checks the passwords of its own roles. */
  readonly hasOwnLogins?: true | undefined;
  readonly protocol?: StoredService['protocol'];
  readonly login?: StoredService['login'];
  /** The port in its container. */
  readonly port?: number | undefined;
  /** The instance starts when its database has these. */
  readonly extensions?: readonly string[];
}

export function asUsed(service: StoredService): UsedService {
  const spec = specOf(service);
  const common = { service: service.name, isStore: false, protocol: service.protocol };

  switch (spec.kind) {
    case 'process':
    case 'static':
      return common;
    case 'container':
      return { ...common, port: spec.container.port };
    case 'redis':
      return { ...common, isStore: true, login: spec.login };
    case 'postgres': {
      const { extensions } = spec.options;
      if (isImageDatabase(service)) return { ...common, isDatabase: true, hasOwnLogins: true };

      return { ...common, isDatabase: true, login: spec.login, ...(extensions && { extensions }) };
    }
  }
}

/** Whether a secret reaches instances although no file lists it: it must not replace a variable that they get anyway. */
export function isPassable(name: string, { services }: Pick<AppPlan, 'services'>): boolean {
  const used = services.filter((service) => services.some(({ uses }) => uses.includes(service.name)));
  const urls = used.map(asUsed).flatMap(urlVariablesOf);
  return variablePattern.test(name) && ![...ownVariables, ...urls, registrySecret].includes(name);
}

/** Returns the plan with the secrets of these names listed for each program, if it takes all of them. */
export function withAllSecrets<T extends AppPlan>(plan: T, names: readonly string[]): T {
  if (!plan.hasAllSecrets) return plan;
  const secrets = names.filter((name) => isPassable(name, plan));
  return { ...plan, services: plan.services.map((one) => (runsCode(one) ? { ...one, secrets } : one)) };
}

/** Returns the names of the secrets that reach no service, no job and no build. */
export function unusedSecrets(plan: AppPlan, names: readonly string[]): readonly string[] {
  const { services, jobs } = withAllSecrets(plan, names);
  const variables = [...services, ...jobs].flatMap(secretNamesOf);
  const used = new Set([...variables, ...services.flatMap(authSecretsOf), ...buildSecretsOf(plan)]);

  return names.filter((name) => !used.has(name) && name !== registrySecret);
}

/** Returns the sentences that name secrets which reach no instance. */
export function unusedText(names: readonly string[]): string {
  const advice =
    'List them under secrets in selfman.yaml, or use them in a Compose file, and deploy again. Without such a file, services get all secrets except PORT, HOST and the APP_ variables of Selfman. In a Compose file, the shell and .env override a secret.';
  return `Unused secrets: ${names.join(', ')}. ${advice}`;
}
