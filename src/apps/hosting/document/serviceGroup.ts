import { entryOf } from '../index.ts';
import { isWorker, kindOf, type ServiceKind, type StoredService } from '../service/index.ts';
import { fieldsFor, type Value } from './appDocument.ts';
import { newService, siteInstances } from './defaults.ts';
import type { OpenService, Reading } from './fieldRow.ts';
import { resourceFields, serviceFields } from './fields.ts';
import { isWithin } from './paths.ts';
import { basicAuthProblem } from './readers/basicAuthField.ts';
import { portVariableAdvice } from './readers/containerFields.ts';
import { keepProblem } from './readers/keepField.ts';
import { requestLimitProblem } from './readers/requestLimitFields.ts';
import { routesOf } from './readers/routeFields.ts';
import { tcpProblem } from './readers/tcpFields.ts';

/** Advice for names from Compose files and other hosting platforms. */
const hints: Readonly<Record<string, string>> = {
  ports: portVariableAdvice,
  volumes: 'Write keep: data for a folder that stays, or add a service with store: postgres.',
  deploy: 'Write instances and memory without deploy.',
  restart: 'Instances are always restarted. Remove the line.',
  env_file: 'Use environment, and selfman secrets set for what is secret.',
  networks: 'Services find each other with depends_on. Remove the line.',
  ...Object.fromEntries(Object.keys(resourceFields).map((name) => [name, 'Move it to the top of the file.'])),
};

const containerHints = {
  ...hints,
  ports: 'Use port for HTTP, and tcp for other public ports.',
  volumes: 'Write keep: /data for a folder that stays.',
};

const kindNames: Readonly<Record<ServiceKind, string>> = {
  process: 'a process',
  container: 'a container',
  static: 'a static site',
  redis: 'a Redis store',
  postgres: 'a managed database',
};

/** Reads a service of `selfman.yaml`, and checks it against the earlier ones. */
export function readServiceGroup(name: string, group: Value, reading: Reading): StoredService {
  const { document, services, later } = reading;
  const service: OpenService = newService(name);

  // Several settings have another meaning in a container, and may precede its image.
  const isContainer = countIn(group, ['image', 'dockerfile']) > 0;
  if (isContainer) service.container = { source: { kind: 'registry', reference: '' }, mounts: [] };

  const fields = fieldsFor<OpenService>(serviceFields, service, reading);
  document.readFields(group, ` in service ${name}`, fields, isContainer ? containerHints : hints);
  addDefaults(service, group);

  const kinds = countIn(group, ['image', 'dockerfile', 'static', 'store', ...(isContainer ? [] : ['command'])]);
  if (kinds !== 1 && !document.isMisread)
    group.report(
      `Service ${name} needs one of command, image, dockerfile, static and store${kinds === 0 ? '' : `, and has ${kinds}`}.`,
    );

  const problem =
    databaseProblem(service, group) ??
    keepProblem(service, services) ??
    tcpProblem(service, services) ??
    requestLimitProblem(service) ??
    basicAuthProblem(service) ??
    routeProblem(service, services);
  if (problem !== undefined) group.report(problem);

  later.push(() => warnOfIgnoredSettings(service, group, reading));
  later.push(() => warnOfFailingStart(service, group, reading));
  return service;
}

function countIn(group: Value, names: readonly string[]): number {
  return names.filter((name) => group.get(name) !== undefined).length;
}

/** Sets the defaults that depend on other settings. */
function addDefaults(service: OpenService, group: Value): void {
  const kind = kindOf(service);
  const isWeb = service.name === 'web' && service.protocol !== 'tcp';
  const getsRequests = isWeb || kind === 'static' || service.domains.length > 0;

  if (getsRequests && group.get('path') === undefined) service.path = '/';
  if (kind === 'postgres') service.path = '';
  if (kind === 'static' && group.get('instances') === undefined) service.instances = siteInstances;
}

function databaseProblem(service: StoredService, group: Value): string | undefined {
  const { name, postgres } = service;
  if (kindOf(service) !== 'postgres')
    return postgres && `Only store: postgres has version, extensions and settings. Remove them from ${name}.`;

  return (
    group.get('instances') && `A database has three copies if there are enough peers. Remove instances from ${name}.`
  );
}

function routeProblem(service: StoredService, others: readonly StoredService[]): string | undefined {
  const routes = routesOf(service);
  const other = others.find((one) => routesOf(one).some((route) => routes.includes(route)));

  return other && `The services ${other.name} and ${service.name} serve the same path. Give one of them another path.`;
}

function warnOfIgnoredSettings(service: StoredService, group: Value, { document, services }: Reading): void {
  const kind = kindOf(service);

  for (const [name, , at] of group.entries ?? []) {
    const row = entryOf(serviceFields, name);
    if (row === undefined) continue;

    const reason = row.kinds.includes(kind) ? row.reasonToIgnore?.(service, services) : `is ${kindNames[kind]}`;
    if (reason !== undefined) document.warn(at, `${name} has no effect, because ${service.name} ${reason}. Remove it`);
  }
}

/** Warns of valid settings with which an instance will hardly become ready. */
function warnOfFailingStart(service: StoredService, group: Value, { document, services, files }: Reading): void {
  const { name, environment, folder } = service;

  const hasFixedPort = /^\d+$/.test(entryOf(environment, 'PORT') ?? '');
  if (hasFixedPort && kindOf(service) === 'process' && !isWorker(service, services))
    document.warn(group.get('environment')!.at, `PORT hides the port at which ${name} must listen. Remove it`);

  const root = group.get('static');
  const isBuilt = files.has('package.json') || document.root.get('build') !== undefined;
  if (root !== undefined && !isBuilt && isWithin(folder) && !files.has(folder))
    document.warn(root.at, `There is no folder ${folder}, and no build that could create it`);
}
