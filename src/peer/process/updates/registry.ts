import { randomUUID } from 'node:crypto';
import type { RegistryJob } from '../../../apps/runner/index.ts';
import type { HostRunner } from '../runtime/index.ts';

/** Both throw if the registry does not answer. */
export interface Registry {
  tags(repository: string): Promise<readonly string[]>;
  digest(reference: string): Promise<string>;
}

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
  };
}

/** Returns undefined for a listed tag whose image is gone. */
export function digestIfAny(registry: Registry, reference: string): Promise<string | undefined> {
  return registry.digest(reference).catch((error: Error) => {
    if (!/manifest unknown/i.test(error.message)) throw error;

    return undefined;
  });
}
