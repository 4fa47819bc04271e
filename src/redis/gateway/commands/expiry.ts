import type { Expiry, ExpiryCondition } from '../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../commandEntry.ts';
import { ask, fail, invalidExpiry, notAnInteger, type Plan } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { type TimeUnit, timeAt } from './numbers.ts';
import { renderAnswer } from './render.ts';

const generic = entriesOf('generic');

/** The commands that set the expiry of a key: in seconds or milliseconds, relative or as Unix time. */
export const expiryCommands: readonly CommandEntry[] = [
  entry('expire', '1.0.0', 'Sets the expiry of a key in seconds.', { unitMs: 1000, isAbsolute: false }),
  entry('pexpire', '2.6.0', 'Sets the expiry of a key in milliseconds.', { unitMs: 1, isAbsolute: false }),
  entry('expireat', '1.2.0', 'Sets the expiry of a key to a Unix time in seconds.', { unitMs: 1000, isAbsolute: true }),
  entry('pexpireat', '2.6.0', 'Sets the expiry of a key to a Unix time in milliseconds.', {
    unitMs: 1,
    isAbsolute: true,
  }),
];

function entry(name: string, since: string, summary: string, unit: TimeUnit): CommandEntry {
  return generic(name, -3, 'write fast', since, summary, (request) => planExpiry(request, name, unit));
}

function planExpiry(request: Request, name: string, unit: TimeUnit): Plan {
  const when = parseConditions(request);
  if (typeof when !== 'string') return when;

  const timeMs = timeAt(request, 2, unit);
  if (timeMs === undefined) return notAnInteger;
  if (timeMs === 'invalid') return invalidExpiry(name);

  const expiry: Expiry = unit.isAbsolute ? { kind: 'at', atMs: timeMs } : { kind: 'after', afterMs: timeMs };
  return ask({ kind: 'setExpiry', key: request.key(1), expiry, when }, renderAnswer);
}

/** NX, XX, GT and LT, in the combinations that are allowed. */
function parseConditions(request: Request): ExpiryCondition | Plan {
  const given = new Set<string>();
  for (let i = 3; i < request.count; i++) {
    const option = request.word(i);
    if (option !== 'nx' && option !== 'xx' && option !== 'gt' && option !== 'lt') {
      return fail(`ERR Unsupported option ${request.key(i)}`);
    }
    given.add(option);
  }

  const isLater = given.has('gt');
  const isEarlier = given.has('lt');
  const isPresent = given.has('xx');
  if (given.has('nx')) {
    if (isPresent || isLater || isEarlier)
      return fail('ERR NX and XX, GT or LT options at the same time are not compatible');
    return 'absent';
  }

  if (isLater && isEarlier) return fail('ERR GT and LT options at the same time are not compatible');
  if (isLater) return 'later';
  if (isEarlier) return isPresent ? 'earlierIfPresent' : 'earlier';
  return isPresent ? 'present' : 'always';
}
