import { type Job, memoryBytesDefault, stopMsDefault } from '../index.ts';
import type { StoredService } from '../service/index.ts';

/** A service with all defaults. */
export function newService(name: string): StoredService {
  return {
    name,
    kind: 'program',
    command: '',
    folder: '',
    path: '',
    domains: [],
    instances: { min: 2, max: 2 },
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
