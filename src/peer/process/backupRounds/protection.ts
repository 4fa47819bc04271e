import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import { Protector } from '../../../management/backup/bucket/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import { protectionPauseMs } from '../../../management/backup/index.ts';
import type { ProtectionReport } from '../../../management/httpApi/index.ts';
import { asClause, protectionLateMs, type RepositoryRecord, type SystemRepository } from '../repository/index.ts';

interface ProtectionInit {
  /** The name of this peer. */
  readonly peer: string;
  readonly repository: SystemRepository;
  readonly signal: AbortSignal;
}

/** The job of the manager that keeps the objects in the bucket locked, and notes the result in the record. */
export class Protection {
  readonly #init: ProtectionInit;
  readonly #backoff = new Backoff();
  #bucket: { readonly address: string; readonly protector: Protector } | undefined;
  /** The last pass that has succeeded, and its end on the monotonic clock. */
  #done: { readonly goal: string; readonly atMs: number } | undefined;

  constructor(init: ProtectionInit) {
    this.#init = init;
  }

  get isRunning(): boolean {
    return this.#backoff.running !== undefined;
  }

  /** Begins a pass if one is due: at intervals, and when all parts have finished a round. */
  follow({ access: { address }, dueMs }: RepositoryOrder, protectMs: number | undefined, isRoundWhole: boolean): void {
    const { peer, repository, signal } = this.#init;
    if (protectMs === undefined) return;

    const round = isRoundWhole ? dueMs : repository.record?.protection?.last?.round;
    const goal = `${protectMs} ${round} ${address}`;
    if (this.#done?.goal === goal && performance.now() - this.#done.atMs < protectionPauseMs(protectMs)) return;

    const pass = async (): Promise<void> => {
      const state = await this.#protectorOf(address).protect(protectMs, repository.record?.protection?.last?.catalog);
      const stored = await this.#update(address, ({ runMs = 0 }) => ({ last: { ...state, protectMs, runMs, round } }));
      if (stored.ok) this.#done = { goal, atMs: performance.now() };
    };
    const onFailure = (reason: string) =>
      this.#update(address, ({ protection }) => ({ ...protection, problem: `on peer ${peer}, ${asClause(reason)}` }));

    this.#backoff.start(goal, signal, pass, onFailure);
  }

  #protectorOf(address: string): Protector {
    if (this.#bucket?.address !== address)
      this.#bucket = { address, protector: new Protector(address, this.#init.signal) };

    return this.#bucket.protector;
  }

  #update(address: string, change: (record: RepositoryRecord) => RepositoryRecord['protection']) {
    const { repository } = this.#init;

    return repository.update((record) => (repository.isAt(record, address) ? { protection: change(record) } : {}));
  }
}

/** `record`: undefined until the repository of the policy is open. `protectMs`: the setting. */
export function protectionIn(
  record: RepositoryRecord | undefined,
  protectMs: number | undefined,
): ProtectionReport | undefined {
  if (protectMs === undefined) return undefined;

  const { last, problem } = record?.protection ?? {};
  if (last?.protectMs !== protectMs) return { protectMs, problem };

  const { catalog: state, atMs, untilMs, round, runMs } = last;
  const isLate = (record?.runMs ?? 0) - runMs > protectionLateMs;
  return {
    protectMs,
    atMs,
    untilMs,
    state,
    round,
    problem: problem ?? (isLate ? 'their locks are overdue' : undefined),
  };
}
