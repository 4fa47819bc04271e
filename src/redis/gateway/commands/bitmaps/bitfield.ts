import { emptyBytes } from '../../../../foundation/base/index.ts';
import { parseInteger } from '../../../../store/command/index.ts';
import { type Failure, fail, notAnInteger, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { integerAt } from '../numbers.ts';
import { procedure, stringAt } from '../procedures/procedure.ts';
import { StringPatch } from '../procedures/stringPatch.ts';
import { bitOffsetAt, invalidOffset } from './bitOffset.ts';

interface Field {
  readonly offset: number;
  readonly width: number;
  readonly isSigned: boolean;
}

interface Operation extends Field {
  readonly kind: 'get' | 'set' | 'incrby';
  readonly operand: bigint;
  readonly overflow: string;
}

const overflows = new Set(['wrap', 'sat', 'fail']);
const invalidType = fail(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);

/** BITFIELD and BITFIELD_RO. */
export function planBitfield(request: Request): Plan {
  const key = request.key(1);
  const operations = parseOperations(request);
  if (!Array.isArray(operations)) return operations;

  const isRead = operations.every(({ kind }) => kind === 'get');
  if (!isRead && request.word(0) === 'bitfield_ro') return fail('ERR BITFIELD_RO only supports the GET subcommand');

  return procedure(isRead ? 'read' : 'write', [key], (store, reply) => {
    const patch = new StringPatch(stringAt(store, key) ?? emptyBytes);
    store.charge(operations.length);
    const results = operations.map((operation) => apply(patch, operation));

    patch.write(store, key);
    reply.array(results.length);
    for (const result of results) {
      if (result === undefined) reply.nil();
      else reply.integer(result);
    }
  });
}

function parseOperations(request: Request): Operation[] | Failure {
  const operations: Operation[] = [];
  for (let at = 2, overflow = 'wrap'; at < request.count;) {
    const kind = request.word(at);
    const next = at + (kind === 'overflow' ? 2 : kind === 'get' ? 3 : 4);
    if (next > request.count) return syntaxError;

    if (kind === 'overflow') {
      overflow = request.word(at + 1);
      if (!overflows.has(overflow)) return fail('ERR Invalid OVERFLOW type specified');
    } else if (kind === 'get' || kind === 'set' || kind === 'incrby') {
      const field = fieldAt(request, at + 1);
      if ('error' in field) return field;
      const operand = kind === 'get' ? 0 : integerAt(request, at + 3);
      if (operand === undefined) return notAnInteger;
      const { offset, width, isSigned } = field;
      operations.push({ offset, width, isSigned, kind, operand: BigInt(operand), overflow });
    } else return syntaxError;

    at = next;
  }
  return operations;
}

/** A type such as `i16` and an offset. */
function fieldAt(request: Request, index: number): Field | Failure {
  const type = request.view(index);
  const isSigned = type[0] === 0x69;
  const isUnsigned = type[0] === 0x75;
  const width = Number(parseInteger(type.subarray(1)) ?? 0);
  if (!(isSigned || isUnsigned) || width < 1 || width > (isSigned ? 64 : 63)) return invalidType;

  const offset = bitOffsetAt(request, index + 1, width);
  return offset === undefined ? invalidOffset : { offset, width, isSigned };
}

/** Returns the reply to an operation; undefined after an overflow with FAIL. */
function apply(patch: StringPatch, operation: Operation): bigint | undefined {
  const { kind, offset, width, isSigned, operand } = operation;
  const first = Math.floor(offset / 8);
  const last = Math.floor((offset + width - 1) / 8);
  const shift = BigInt((last + 1) * 8 - offset - width);
  let word = 0n;
  for (let at = first; at <= last; at++) word = (word << 8n) | BigInt(patch.get(at));

  const old = wrapped(word >> shift, operation);
  if (kind === 'get') return old;

  // Redis reads a negative value for an unsigned field as a very large one.
  const value = fitted(kind === 'incrby' ? old + operand : isSigned ? operand : BigInt.asUintN(64, operand), operation);
  // A failed operation makes the string longer too.
  word ^= BigInt.asUintN(width, old ^ (value ?? old)) << shift;
  for (let at = last; at >= first; at--, word >>= 8n) patch.set(at, Number(word & 0xffn));
  return kind === 'set' && value !== undefined ? old : value;
}

function wrapped(value: bigint, { width, isSigned }: Field): bigint {
  return isSigned ? BigInt.asIntN(width, value) : BigInt.asUintN(width, value);
}

function fitted(value: bigint, operation: Operation): bigint | undefined {
  const { width, isSigned, overflow } = operation;
  const rest = wrapped(value, operation);
  if (rest === value || overflow === 'wrap') return rest;
  if (overflow === 'fail') return undefined;
  const highest = (1n << BigInt(isSigned ? width - 1 : width)) - 1n;
  return value > highest ? highest : isSigned ? -highest - 1n : 0n;
}
