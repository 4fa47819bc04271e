import type { Random } from '../../foundation/base/index.ts';
import type { CounterUse } from '../checks/connectionOrder.ts';

type Words = readonly string[];

/** A command or a transaction. The reply to its last request has a count for each use. */
export interface CounterRequest {
  readonly requests: readonly Words[];
  readonly uses: readonly Omit<CounterUse, 'count'>[];
}

interface Counter {
  readonly key: string;
  readonly increment: Words;
  readonly read: Words;
}

const strings = ['order/a', 'order/c', 'order/e', 'order/f'];

/** Keys of several types that only count up. */
export const counters: readonly Counter[] = [
  ...strings.map((key) => ({ key, increment: ['INCR', key], read: ['GET', key] })),
  { key: 'order/b', increment: ['RPUSH', 'order/b', 'x'], read: ['LLEN', 'order/b'] },
  { key: 'order/d', increment: ['HINCRBY', 'order/d', 'n', '1'], read: ['HGET', 'order/d', 'n'] },
];

const script = 'return redis.call(unpack(ARGV))';

/** Mostly a plain command; sometimes MGET, a transaction or a script. */
export function drawCounterRequest(random: Random, incrementShare: number): CounterRequest {
  const useOf = ({ key, increment, read }: Counter) => {
    const isIncrement = random.chance(incrementShare);
    return { key, isIncrement, words: isIncrement ? increment : read };
  };

  if (random.chance(0.03)) {
    const keys = random.shuffle(strings).slice(0, 2);
    return { requests: [['MGET', ...keys]], uses: keys.map((key) => ({ key, isIncrement: false })) };
  }

  if (random.chance(0.05)) {
    const uses = random.shuffle(counters).slice(0, 2).map(useOf);
    return { requests: [['MULTI'], ...uses.map(({ words }) => words), ['EXEC']], uses };
  }

  const use = useOf(random.pick(counters));
  const start = random.chance(0.04) ? [use.isIncrement ? 'EVAL' : 'EVAL_RO', script, '1', use.key] : [];
  return { requests: [[...start, ...use.words]], uses: [use] };
}
