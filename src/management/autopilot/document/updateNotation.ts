import { updateExceptionOf } from '../index.ts';
import { updateExceptionsMax, updateWaitMost } from './limits.ts';
import { listOf } from './listNotation.ts';
import { duration, type Notation } from './notation.ts';

const waitingTime = duration({ min: 0, max: updateWaitMost }, 'd');

/** Zero needs no unit. */
export const updateWait: Notation = {
  ...waitingTime,
  allowed: `0 to ${waitingTime.print(updateWaitMost)}`,
  parse: (text) => (text === '0' ? 0 : waitingTime.parse(text)),
  print: (value) => (value === 0 ? '0' : waitingTime.print(value)),
};

export const updateExceptions = listOf(
  'applications with a mode, a reach or a wait, such as shop=off, wiki=minor, wiki=14d',
  updateExceptionsMax,
  (text) => {
    const entry = text.toLowerCase();
    const [, value = ''] = /^[a-z][a-z0-9-]{0,40}=(.+)$/.exec(entry) ?? [];
    const exception = updateExceptionOf(value);

    return exception !== undefined && (exception.waitMs ?? 0) <= updateWaitMost ? entry : undefined;
  },
);
