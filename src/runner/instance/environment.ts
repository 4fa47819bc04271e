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
  const urls = task.uses.flatMap(({ service, isStore }) => {
    const url = (isStore ? task.stores[service] : services.get(service)) ?? '';
    return urlVariablesOf(service, isStore).map((name) => [name, url] as const);
  });
  const heapMb = Math.floor((0.75 * task.memoryBytes) / 1_048_576);
  return {
    ...{ ...baseEnvironment(release, home), LANG: 'C.UTF-8', TZ: 'UTC' },
    // Otherwise Python buffers its output until it exits.
    PYTHONUNBUFFERED: '1',
    ...{ NODE_ENV: 'production', NODE_OPTIONS: `--max-old-space-size=${heapMb}` },
    ...(port !== 0 && { PORT: String(port), HOST: '127.0.0.1' }),
    ...{ APP_NAME: task.app, APP_INSTANCE: task.id, APP_RELEASE: String(task.release) },
    ...(task.service !== '' && { APP_SERVICE: task.service }),
    ...Object.fromEntries(urls),
    ...task.environment,
    ...task.secrets,
  };
}
