import { bytesOfText, textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command, CommandOf, SimpleCommand } from '../../store/command/index.ts';
import type { Act, Seen } from '../checks/history.ts';

/** An unconditional write of a value that never expires. */
export function put(key: string, value: string | number): CommandOf<'put'> {
  const how = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
  return { kind: 'put', key, value: bytesOfText(String(value)), ...how };
}

export function increment(key: string, by: number): SimpleCommand {
  return { kind: 'increment', key, by };
}

export function commandFor(key: string, act: Act): Command {
  switch (act.kind) {
    case 'get':
      return { kind: 'get', key };
    case 'put':
    case 'putExpiring':
    case 'putIfAbsent':
      return {
        ...put(key, act.value),
        when: { kind: act.kind === 'putIfAbsent' ? 'absent' : 'always' },
        expiry: act.kind === 'putExpiring' ? { kind: 'after', afterMs: act.afterMs } : { kind: 'never' },
      };
    case 'append':
      return { kind: 'append', key, value: bytesOfText(act.value) };
    case 'delete':
      return { kind: 'delete', keys: [key] };
    case 'increment':
      return increment(key, act.by);
  }
}

/** Returns the result that an answer implies for its operation. Undefined if no such operation can have this answer. */
export function seenIn(answer: Answer): Seen | undefined {
  switch (answer.kind) {
    case 'missing':
      return { kind: 'value', value: undefined };
    case 'value':
      return { kind: 'value', value: textOfBytes(answer.value) };
    case 'ok':
      return { kind: 'done', isDone: true };
    case 'notDone':
      return { kind: 'done', isDone: false };
    case 'integer':
      return { kind: 'number', value: Number(answer.value) };
    default:
      return undefined;
  }
}
