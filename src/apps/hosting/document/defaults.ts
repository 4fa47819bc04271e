import { type Job, memoryBytesDefault, stopMsDefault } from '../index.ts';
import type { Count, StoredService } from '../service/index.ts';

/** A static site has no state and no timer, so a second instance only keeps it up when a machine fails. */
export const siteInstances: Count = { min: 2, max: 2 };

/** A service with all defaults. It has one instance, because a program may keep state in memory or run timers. */
export function newService(name: string): StoredService {
  return {
    name,
    kind: 'program',
    command: '',
    folder: '',
    path: '',
    domains: [],
    instances: { min: 1, max: 1 },
    goalMs: 0,
    check: '/',
    uses: [],
    environment: {},
    secrets: [],
    memoryBytes: memoryBytesDefault,
    stopMs: stopMsDefault,
    isolation: 'any',
    fallback: '',
  };
}

export function newJob(name: string): Job {
  return { name, command: '', schedule: '', uses: [], environment: {}, secrets: [], memoryBytes: memoryBytesDefault };
}
