import { failure, success } from '../../../foundation/base/index.ts';
import { whenAnswered } from '../data/index.ts';
import { type RunContext, readAppState, waitProblemOf, whenFree } from '../workflows/index.ts';

type Run = Pick<RunContext<{ readonly app: string }, unknown>, 'input' | 'records' | 'requireLease' | 'signal' | 'say'>;

/** Resolves when no other operation works on the data of the application. */
export async function whenUnclaimed(context: Run): Promise<void> {
  const { input, records, signal, say } = context;
  const attempt = async () => {
    const state = await whenAnswered(() => records.transact((tx) => readAppState(tx, input.app)), context);
    const problem = waitProblemOf(state, 'data');

    return problem === undefined ? success(undefined) : failure(problem);
  };

  await whenFree(attempt, { left: signal, say, mayWait: () => true });
}
