import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import type { RepositoryState } from '../../../management/backup/index.ts';
import type { BackupPartReport } from '../../../management/httpApi/index.ts';
import { asClause, type ProbeRecord, probeMs, probeRetryMs, type SystemRepository } from '../repository/index.ts';

interface ProbesInit {
  /** The name of this peer. */
  readonly peer: string;
  readonly repository: SystemRepository;
  readonly signal: AbortSignal;
}

/** The job of the manager that asks whether the repository is still there, for all parts that upload nothing. */
export class Probes {
  readonly #init: ProbesInit;
  readonly #backoff = new Backoff(probeRetryMs, probeRetryMs);
  /** The last probe, if it has succeeded, and its start on the monotonic clock. */
  #done: { readonly goal: string; readonly atMs: number } | undefined;
  #isInDoubt = false;

  constructor(init: ProbesInit) {
    this.#init = init;
  }

  /** Begins a probe if one is due: at intervals, and in each new round. */
  follow(order: RepositoryOrder): void {
    const { peer, repository, signal } = this.#init;
    const { address } = order.access;
    const goal = `${order.dueMs} ${address}`;
    if (this.#done?.goal === goal && performance.now() - this.#done.atMs < probeMs) return;

    const probe = async (): Promise<void> => {
      const atMs = performance.now();
      const answeredMs = Date.now();
      await repository.open(order, signal).probe(this.#isInDoubt);
      this.#isInDoubt = false;

      const stored = await this.#update(address, { answeredMs, problem: undefined });
      if (stored.ok) this.#done = { goal, atMs };
    };
    const onFailure = (reason: string) => {
      this.#isInDoubt = true;
      return this.#update(address, { problem: `on peer ${peer}, ${asClause(reason)}` });
    };

    this.#backoff.start(goal, signal, probe, onFailure);
  }

  #update(address: string, change: Partial<ProbeRecord>) {
    const { repository } = this.#init;

    return repository.update((record) => {
      const probe = { answeredMs: record.openedMs ?? 0, ...record.probe, ...change };

      return repository.isAt(record, address) ? { probe } : {};
    });
  }
}

/** BACKUP-21: a part counts as saved up to its last upload, or up to the last answer of the repository. */
export function withProbe(
  { uploadedMs, ...part }: BackupPartReport & Pick<RepositoryState, 'uploadedMs'>,
  probe: ProbeRecord | undefined,
): BackupPartReport {
  if (probe === undefined) return part;

  const { savedMs, fullMs = 0, problem = probe.problem } = part;
  const provenMs = Math.max(probe.answeredMs, uploadedMs ?? 0, fullMs);
  if (savedMs === undefined || savedMs <= provenMs) return { ...part, problem };

  return { ...part, problem, savedMs: provenMs, unchangedMs: savedMs };
}
