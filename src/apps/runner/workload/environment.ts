import { delimiter, dirname, join } from 'node:path';
import { type AddressPart, addressPartsOf, entryOf, expand, urlVariablesOf } from '../../hosting/index.ts';
import { binFolder } from '../build/index.ts';
import type { Task, WorkloadTask } from './task.ts';

/** The port, folders and service addresses of an instance. */
export interface Surroundings {
  /** Undefined for a command. */
  readonly port: number | undefined;
  /** The folder of its release. */
  readonly release: string;
  /** Its private folder. */
  readonly home: string;
  /** Addresses of the services that it uses, by their names. */
  readonly services: ReadonlyMap<string, string>;
}

/** Returns the variables for all commands, including installations. They turn off the telemetry of tools. */
export function baseEnvironment(release: string, home: string): Record<string, string> {
  const system = process.env['PATH'] || '/usr/bin:/bin';
  const path = [join(release, binFolder), system, dirname(process.execPath), join(release, 'node_modules/.bin')];
  return { PATH: path.join(delimiter), HOME: home, TMPDIR: home, DO_NOT_TRACK: '1', NEXT_TELEMETRY_DISABLED: '1' };
}

/** Returns the variables that set up the runtimes of languages. */
export function runtimeVariables(memoryBytes: number): Record<string, string> {
  const heapMb = Math.floor((0.75 * memoryBytes) / 1_048_576);

  return {
    LANG: 'C.UTF-8',
    TZ: 'UTC',
    // Otherwise Python buffers its output until it exits.
    PYTHONUNBUFFERED: '1',
    NODE_ENV: 'production',
    NODE_OPTIONS: `--max-old-space-size=${heapMb}`,
  };
}

/** Returns the values that no report may show: the secrets of a task, and the passwords of its services. */
export function secretValuesOf(task: WorkloadTask, services: Surroundings['services']): readonly string[] {
  const urls = [...addressesOf(task, services).values()].filter((url) => URL.canParse(url));

  return [...Object.values(task.secrets), ...urls.map((url) => new URL(url).password)];
}

/** Returns the variables that tell a task what it is. */
export function identityVariables({ app, id }: Task, release: number): Record<string, string> {
  return { APP_NAME: app, APP_INSTANCE: id, APP_RELEASE: String(release) };
}

/** Returns the environment of an instance. It inherits no variable from its peer. */
export function environmentOf(
  task: WorkloadTask,
  { port, release, home, services }: Surroundings,
): Record<string, string> {
  const urls = addressesOf(task, services);
  const given = {
    ...baseEnvironment(release, home),
    ...runtimeVariables(task.memoryBytes),
    ...(port !== undefined && { PORT: String(port), HOST: '127.0.0.1' }),
    ...systemVariables(task, urls),
    ...(task.storage !== undefined && { DATA_DIR: join(release, task.storage.keep) }),
  };

  return variablesOf(task, given, urls).environment;
}

/** Returns the addresses of all services that a task uses, by their names. */
export function addressesOf(task: WorkloadTask, services: Surroundings['services']): ReadonlyMap<string, string> {
  return new Map(
    task.uses.map(({ service, isStore }) => [service, (isStore ? task.stores[service] : services.get(service)) ?? '']),
  );
}

/** Returns the variables that tell a task what it is, and where its services are. */
export function systemVariables(task: WorkloadTask, urls: ReadonlyMap<string, string>): Record<string, string> {
  const named = task.uses.flatMap((used) => urlVariablesOf(used).map((name) => [name, urls.get(used.service)]));
  const database = urls.get(task.uses.find(({ isDatabase }) => isDatabase)?.service ?? '');

  return {
    ...identityVariables(task, task.release),
    ...(task.kind === 'instance' && { APP_SERVICE: task.service }),
    ...Object.fromEntries(named),
    ...(database && { DATABASE_URL: database, ...(task.kind === 'command' && libpqVariables(new URL(database))) }),
  };
}

export interface Variables {
  readonly environment: Record<string, string>;
  /** Replaces the references in a text of the task, if it has any. Throws if a required value is missing. */
  expand(template: string): string;
}

/** Adds the variables and secrets of a task to the `given` ones. A secret is never expanded. */
export function variablesOf(
  task: WorkloadTask,
  given: Record<string, string>,
  urls: ReadonlyMap<string, string>,
): Variables {
  const { references } = task;
  if (references === undefined)
    return { environment: { ...given, ...task.environment, ...task.secrets }, expand: (text) => text };

  const values = { ...Object.fromEntries([...urls].flatMap(partsOfAddress)), ...given, ...task.secrets };
  const expanded = (template: string): string => {
    const result = expand(template, (name) => entryOf(values, name));
    if (!result.ok) throw new Error(result.error);
    return result.value;
  };

  const own = Object.entries(task.environment).map(([name, template]) => [name, expanded(template)]);
  const secrets = Object.entries(task.secrets).filter(([name]) => !references.includes(name));
  return { environment: { ...given, ...Object.fromEntries([...own, ...secrets]) }, expand: expanded };
}

function partsOfAddress([service, address]: readonly [string, string]): (readonly [string, string])[] {
  const url = new URL(address);
  return Object.entries(addressPartsOf(service)).map(([part, name]) => [
    name,
    url[part as AddressPart].replaceAll(/^\/|[[\]]/g, ''),
  ]);
}

/** With these, `psql` and `pg_dump` need no arguments. */
function libpqVariables({ hostname, port, username, password, pathname }: URL): Record<string, string> {
  return { PGHOST: hostname, PGPORT: port, PGUSER: username, PGPASSWORD: password, PGDATABASE: pathname.slice(1) };
}
