import type { Key } from '../../../../foundation/base/index.ts';
import {
  type CommandOf,
  type Expiry,
  type ExpiryCondition,
  fieldExpiryMsMax,
} from '../../../../store/command/index.ts';
import { type Failure, fail, invalidExpiry, notAnInteger, wrongArity } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt, type TimeUnit } from '../numbers.ts';
import { never, units } from '../stringOptions.ts';

/** The options of HGETEX and HSETEX. The words of the fields go from `first` to before `end`. */
interface FieldOptions {
  first: number;
  end: number;
  expiry: Expiry | undefined;
  when: CommandOf<'putFields'>['when'];
}

const conditions = new Map<string, ExpiryCondition>([
  ['nx', 'absent'],
  ['xx', 'present'],
  ['gt', 'later'],
  ['lt', 'earlier'],
]);

const repeatedFields = fail('ERR FIELDS keyword specified multiple times');
const missingFields = fail('ERR missing FIELDS argument');
const noFieldsWord = fail('ERR Mandatory argument FIELDS is missing or not at the right position');

export function expiryAt(request: Request, index: number, { unitMs, isAbsolute }: TimeUnit): Expiry | Failure {
  const given = numberAt(request, index);
  if (given === undefined) return notAnInteger;
  if (given < 0) return fail('ERR invalid expire time, must be >= 0');

  const timeMs = given * unitMs;
  if (timeMs > fieldExpiryMsMax) return invalidExpiry(request.word(0));

  return isAbsolute ? { kind: 'at', atMs: timeMs } : { kind: 'after', afterMs: timeMs };
}

/** Parses `FIELDS count name...` at the end of a request. */
export function namesAt(request: Request, index: number): Key[] | Failure {
  if (request.word(index) !== 'fields') return noFieldsWord;

  const count = numberAt(request, index + 1) ?? 0;
  if (count < 1) return fail('ERR Number of fields must be a positive integer');
  if (count !== request.count - index - 2)
    return fail('ERR The `numfields` parameter must match the number of arguments');

  return request.keys(index + 2);
}

/** Parses what follows the time of HEXPIRE. The condition may come before or after the fields. */
export function parseExpireOptions(request: Request): { names: Key[]; when: ExpiryCondition } | Failure {
  const given: ExpiryCondition[] = [];
  let names: Key[] | undefined;

  for (let at = 3; at < request.count; at++) {
    const condition = conditions.get(request.word(at));
    if (condition !== undefined) {
      given.push(condition);
      continue;
    }

    if (request.word(at) !== 'fields') return fail(`ERR unknown argument: ${request.excerpt(at, 128)}`);
    if (names !== undefined) return repeatedFields;

    const counted = countedNamesAt(request, at + 1);
    if ('error' in counted) return counted;

    names = counted;
    at += 1 + names.length;
  }

  if (names === undefined) return missingFields;
  return given.length > 1 ? fail('ERR Multiple condition flags specified') : { names, when: given[0] ?? 'always' };
}

function countedNamesAt(request: Request, at: number): Key[] | Failure {
  if (at + 1 >= request.count) return fail('ERR FIELDS requires at least numfields and one field argument');

  const count = numberAt(request, at) ?? 0;
  if (count < 1) return fail('ERR Parameter `numFields` should be greater than 0');
  if (at + count >= request.count) return fail('ERR wrong number of arguments');

  return Array.from({ length: count }, (_, i) => request.key(at + 1 + i));
}

/** The options may come in any order, also after the fields. */
export function parseFieldOptions(request: Request, use: 'get' | 'put'): FieldOptions | Failure {
  const options: FieldOptions = { first: 0, end: 0, expiry: undefined, when: 'always' };

  for (let at = 2; at < request.count;) {
    const next = parseOption(request, at, use, options);
    if (typeof next !== 'number') return next;
    at = next;
  }

  return options.first === 0 ? missingFields : options;
}

/** Returns the index of the next option. */
function parseOption(request: Request, at: number, use: 'get' | 'put', options: FieldOptions): number | Failure {
  const word = request.word(at);
  if (word === 'fields') return parseFields(request, at, use === 'put' ? 2 : 1, options);

  if (use === 'put' && (word === 'fnx' || word === 'fxx')) {
    if (options.when !== 'always') return fail('ERR Only one of FXX or FNX arguments can be specified');

    options.when = word === 'fnx' ? 'allAbsent' : 'allPresent';
    return at + 1;
  }

  const unit = units.get(word);
  const timeless = use === 'put' ? 'keepttl' : 'persist';
  if (unit === undefined && word !== timeless) return fail(`ERR unknown argument: ${request.excerpt(at, 128)}`);
  if (options.expiry !== undefined)
    return fail(`ERR Only one of EX, PX, EXAT, PXAT or ${timeless.toUpperCase()} arguments can be specified`);

  if (unit === undefined) {
    options.expiry = use === 'put' ? { kind: 'keep' } : never;
    return at + 1;
  }

  const expiry = at + 1 < request.count ? expiryAt(request, at + 1, unit) : fail('ERR missing expire time');
  if ('error' in expiry) return expiry;

  options.expiry = expiry;
  return at + 2;
}

function parseFields(request: Request, at: number, wordsPerField: number, options: FieldOptions): number | Failure {
  if (options.first > 0) return repeatedFields;
  if (at + 2 >= request.count) return wrongArity(request.word(0));

  const count = numberAt(request, at + 1) ?? 0;
  if (count < 1) return fail('ERR invalid number of fields');

  options.first = at + 2;
  options.end = options.first + count * wordsPerField;
  return options.end > request.count ? wrongArity(request.word(0)) : options.end;
}
