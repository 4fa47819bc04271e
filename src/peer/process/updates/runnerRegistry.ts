import { randomUUID } from 'node:crypto';
import type { RegistryJob } from '../../../apps/runner/index.ts';
import type { HostRunner } from '../runtime/index.ts';
import type { Registry } from './imageSearch.ts';

/** Asks the registries of an application through the runner, and asks no question twice. */
export function registryOf(
  runner: Pick<HostRunner, 'runJob'>,
  login: Pick<RegistryJob, 'app' | 'logins'>,
  signal: AbortSignal,
): Registry {
  const answers = new Map<string, Promise<readonly string[]>>();

  const send = async (asksFor: RegistryJob['asksFor'], reference: string): Promise<readonly string[]> => {
    const job = { kind: 'registry', id: randomUUID(), reference, asksFor, ...login } as const;
    const answer = await runner.runJob(job, () => undefined, signal);
    if (!answer.ok) throw new Error(`${reference}: ${signal.aborted ? 'its registry is too slow' : answer.error}`);

    return answer.value;
  };

  const ask = (asksFor: RegistryJob['asksFor'], reference: string): Promise<readonly string[]> => {
    const key = `${asksFor} ${reference}`;
    if (!answers.has(key)) answers.set(key, send(asksFor, reference));

    return answers.get(key)!;
  };

  return {
    tags: (repository) => ask('tags', repository),
    digest: async (reference) => (await ask('digest', reference))[0]!,
    knownDigest: async (reference) => (await ask('known digest', reference))[0],
  };
}
