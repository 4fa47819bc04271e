import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Answer, OperationId } from '../../../store/command/index.ts';
import type { CommitWay, Reply } from '../../../store/router/index.ts';
import { ask } from '../ask.ts';
import type { Bridge } from '../bridge.ts';
import type { Codecs } from '../codecs.ts';
import { attemptsMax, backOffMaxMs, backOffMs, leaseMsDefault, leaseMsMax, leaseMsMin, timeoutMs } from '../limits.ts';
import { conflict, invalid, refused, type StoreError, unknownOutcome } from '../storeError.ts';
import { EagerLocks, type LockNews, type Seniority } from './eagerLocks.ts';
import { Transaction } from './transaction.ts';
import { TransactionAbort } from './transactionAbort.ts';
import { TransactionScope } from './transactionScope.ts';

/** Options of a transaction. */
export interface TransactOptions<K = unknown> {
  /**
   * How a transaction over several cells is committed. 'votes' (default): the cells decide together, so other peers can
   * finish it if this peer fails. 'twoPhase': this peer decides alone, so the keys stay locked until it is back. It
   * exists as a baseline for comparison.
   */
  readonly commit?: CommitWay;
  /**
   * 'eager': reserves each key when the body reads or writes it. While a key is reserved for reading, others can read
   * but not write it. While it is reserved for writing, others can still read the old value. So a long body does not
   * fail at its end. By default nothing is reserved, and a transaction is retried if its reads have changed.
   */
  readonly locks?: 'eager';
  /**
   * How long a reservation lasts after its last renewal, in milliseconds: 500 to 600,000, default 10,000. The library
   * renews it three times in that period while the body runs, so this matters only if the program fails.
   */
  readonly leaseMs?: number;
  /** The name that others see when they wait for a reservation of this transaction. Up to 128 characters. */
  readonly holder?: string;
  /** Called for every event about the reservations. */
  readonly onLock?: (news: LockNews<K>) => void;
}

type Body<K, V, T> = (tx: Transaction<K, V>) => Promise<T>;
/** The result of one attempt. 'again': it had no effect and never will, and the transaction is retried. */
type AttemptResult = 'committed' | 'again' | StoreError;

/**
 * Retries a transaction until it meets no conflict, with growing pauses. Errors thrown by `body` are thrown to the
 * caller.
 */
export async function runTransaction<K, V, T>(
  codecs: Codecs<K, V>,
  body: Body<K, V, T>,
  options: TransactOptions<K> = {},
): Promise<Result<T, StoreError>> {
  const { bridge } = codecs;
  const problem = problemOf(options);
  if (problem !== undefined) return failure(problem);

  const seniority: Seniority = { sinceMs: undefined, waitedMs: 0, gaveWay: undefined };
  const id = options.locks && `${digits(bridge)}${digits(bridge)}`;
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    seniority.gaveWay = undefined;
    const locks = id === undefined ? undefined : locksOf(codecs, options, `${id}.${attempt}`, seniority);
    const outcome = await tryOnce(codecs, body, locks, options);
    if (outcome !== 'again') return outcome;

    const restMs = Math.min(backOffMs * 2 ** (attempt - 1), backOffMaxMs) * (0.5 + bridge.fraction());
    if (seniority.gaveWay !== undefined) seniority.waitedMs += restMs;
    await bridge.sleep(restMs);
  }

  return failure(seniority.gaveWay ?? conflict(attemptsMax));
}

async function tryOnce<K, V, T>(
  { bridge, ...codecs }: Codecs<K, V>,
  body: Body<K, V, T>,
  locks: EagerLocks | undefined,
  { commit = 'votes' }: Pick<TransactOptions, 'commit'>,
): Promise<'again' | Result<T, StoreError>> {
  const calls = new TransactionScope(bridge);
  const tx = new Transaction({ bridge, ...codecs }, calls, locks);
  let result: 'again' | Result<T, StoreError>;
  try {
    result = await runBody(bridge, tx, async () => {
      const value = await calls.run(() => body(tx));
      await locks?.held();
      return value;
    });
    if (result !== 'again' && result.ok) {
      const attemptResult = await settle(bridge, await bridge.call(tx.command(), timeoutMs, { commit }));
      if (attemptResult !== 'committed') result = attemptResult === 'again' ? attemptResult : failure(attemptResult);
    }
  } catch (thrown) {
    await locks?.release();
    throw thrown;
  }

  const released = locks?.release();
  // A successful transaction need not wait for the release.
  if (result === 'again' || !result.ok) await released;
  return result;
}

/**
 * Runs the body. If it throws, its reads may have been inconsistent with each other. In that case the error does not
 * count, and the body runs again.
 */
async function runBody<K, V, T>(
  bridge: Bridge,
  tx: Transaction<K, V>,
  run: () => Promise<T>,
): Promise<'again' | Result<T, StoreError>> {
  try {
    return success(await run());
  } catch (thrown) {
    const why = thrown instanceof TransactionAbort ? thrown.why : undefined;
    if (why === 'again') return why;

    // An unavailable store or a reserved key does not depend on the values that were read.
    const question = why === undefined || why.kind === 'invalid' ? tx.question() : undefined;
    const answer = question && (await ask(bridge, question));
    if (answer?.ok && answer.value.kind === 'conflict') return 'again';
    if (why !== undefined) return failure(why);
    throw thrown;
  }
}

function locksOf<K, V>(
  { bridge, keys }: Codecs<K, V>,
  { leaseMs = leaseMsDefault, holder, onLock }: TransactOptions<K>,
  id: string,
  seniority: Seniority,
): EagerLocks {
  const tell = (news: LockNews<string>): void => onLock?.({ ...news, key: keys.decode(news.key) });
  return new EagerLocks({ bridge, id, label: holder ?? `transaction ${id}`, leaseMs, seniority, tell });
}

/** Untyped programs may pass other values. Doing something else than the program meant would be worse than an error. */
function problemOf({ locks, commit, leaseMs, holder }: TransactOptions<never>): StoreError | undefined {
  if (locks !== undefined && locks !== 'eager')
    return invalid('malformed', `locks must be 'eager' or undefined, not ${locks}`);
  if (commit !== undefined && commit !== 'votes' && commit !== 'twoPhase') {
    return invalid('malformed', `commit must be 'votes' or 'twoPhase', not ${commit}`);
  }

  if (leaseMs !== undefined && !(leaseMs >= leaseMsMin && leaseMs <= leaseMsMax)) {
    return invalid('malformed', `leaseMs must be from ${leaseMsMin} to ${leaseMsMax}, not ${leaseMs}`);
  }

  const isName = holder === undefined || (typeof holder === 'string' && holder !== '');
  return isName ? undefined : invalid('malformed', 'holder must be a non-empty string or undefined');
}

function digits(bridge: Bridge): string {
  return Math.floor(bridge.fraction() * 2 ** 40).toString(36);
}

async function settle(bridge: Bridge, reply: Reply): Promise<AttemptResult> {
  if (reply.kind === 'refused') return refused(reply);
  if (reply.kind === 'unknown') return resolveOutcome(bridge, reply.operation);
  return verdictOn(reply.answer);
}

function verdictOn(answer: Answer): AttemptResult {
  if (answer.kind === 'executed') {
    // While a system has peers of version 0.7.0, a change can fail alone.
    const failed = answer.answers.find((one) => one.kind === 'error');
    return failed?.kind === 'error' ? invalid(failed.problem, failed.text) : 'committed';
  }
  if (answer.kind === 'conflict') return 'again';
  return answer.kind === 'error'
    ? invalid(answer.problem, answer.text)
    : invalid('malformed', `unexpected answer to a transaction: ${answer.kind}`);
}

/** Before a transaction is retried, it must be certain that the last attempt had no effect and never will. */
async function resolveOutcome(bridge: Bridge, operation: OperationId): Promise<AttemptResult> {
  const { session, sequence } = operation;
  const answer = await ask(bridge, { kind: 'resolve', session, sequence });
  if (!answer.ok || answer.value.kind !== 'outcome') return unknownOutcome(operation);
  if (answer.value.state === 'never') return 'again';
  if (answer.value.state !== 'executed') return unknownOutcome(operation);
  // For a transaction over several cells, only the fact that it was committed is known at this point.
  return answer.value.answer === undefined ? 'committed' : verdictOn(answer.value.answer);
}
