import { delimiter, dirname, join } from 'node:path';
import { urlVariablesOf } from '../../hosting/index.ts';
import { binFolder } from '../build/layout.ts';
import type { Task } from '../messages.ts';

/** The port, folders and service addresses of an instance. */
export interface Surroundings {
  readonly port: number;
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

/** Returns the environment of an instance. It inherits no variable from its peer. */
export function environmentOf(task: Task, { port, release, home, services }: Surroundings): Record<string, string> {
  const urls = task.uses.flatMap((used) => {
    const url = (used.isStore ? task.stores[used.service] : services.get(used.service)) ?? '';
    return urlVariablesOf(used).map((name) => [name, url] as const);
  });
  const database = services.get(task.uses.find(({ isDatabase }) => isDatabase)?.service ?? '');
  const heapMb = Math.floor((0.75 * task.memoryBytes) / 1_048_576);
  return {
    ...baseEnvironment(release, home),
    LANG: 'C.UTF-8',
    TZ: 'UTC',
    // Otherwise Python buffers its output until it exits.
    PYTHONUNBUFFERED: '1',
    NODE_ENV: 'production',
    NODE_OPTIONS: `--max-old-space-size=${heapMb}`,
    ...(port !== 0 && { PORT: String(port), HOST: '127.0.0.1' }),
    APP_NAME: task.app,
    APP_INSTANCE: task.id,
    APP_RELEASE: String(task.release),
    ...(task.service !== '' && { APP_SERVICE: task.service }),
    ...Object.fromEntries(urls),
    ...(database && { DATABASE_URL: database, ...(task.kind === 'run' && libpqVariables(new URL(database))) }),
    ...(task.keep !== undefined && { DATA_DIR: join(release, task.keep) }),
    ...task.environment,
    ...task.secrets,
  };
}

/** With these, `psql` and `pg_dump` need no arguments. */
function libpqVariables({ hostname, port, username, password, pathname }: URL): Record<string, string> {
  return { PGHOST: hostname, PGPORT: port, PGUSER: username, PGPASSWORD: password, PGDATABASE: pathname.slice(1) };
}
