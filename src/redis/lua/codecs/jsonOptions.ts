import { type Arguments, failOnArgument, intAt, type Library, textAt } from '../library/arguments.ts';
import type { Value } from '../runtime/values.ts';

const intMax = 2 ** 31 - 1;

export function defaultJsonOptions() {
  return {
    convertsSparse: false as Value,
    sparseRatio: 2,
    sparseSafe: 10,
    encodeDepth: 1000,
    decodeDepth: 1000,
    precision: 14,
    keepsBuffer: true as Value,
    /** True, false, or `'null'`. */
    encodesInvalid: false as Value,
    decodesInvalid: true as Value,
  };
}

export type JsonOptions = ReturnType<typeof defaultJsonOptions>;

function integerAt(args: Arguments, at: number, current: number, min: number, max: number): number {
  const value = intAt(args, at, current);
  return value >= min && value <= max ? value : failOnArgument(0, `expected integer between ${min} and ${max}`);
}

function switchAt(args: Arguments, current: Value, third?: string): Value {
  if (args[0] === undefined || typeof args[0] === 'boolean') return args[0] ?? current;
  const word = textAt(args, 0);
  if (word === 'on' || word === 'off') return word === 'on';
  return word === third ? word : failOnArgument(0, `invalid option '${word}'`);
}

/** Returns the functions of `cjson` that set an option and return its value. */
export function optionFunctions(current: () => JsonOptions): Library {
  const checked = (args: Arguments, count: number): JsonOptions =>
    args.length > count ? failOnArgument(count, 'found too many arguments') : current();
  const integer =
    (name: 'encodeDepth' | 'decodeDepth' | 'precision', max: number) =>
    (...args: Value[]) =>
      (checked(args, 1)[name] = integerAt(args, 0, current()[name], 1, max));
  const toggle =
    (name: 'keepsBuffer' | 'encodesInvalid' | 'decodesInvalid', third?: string) =>
    (...args: Value[]) =>
      (checked(args, 1)[name] = switchAt(args, current()[name], third));
  return {
    encode_sparse_array: (...args) => {
      const options = checked(args, 3);
      options.convertsSparse = switchAt(args, options.convertsSparse);
      options.sparseRatio = integerAt(args, 1, options.sparseRatio, 0, intMax);
      options.sparseSafe = integerAt(args, 2, options.sparseSafe, 0, intMax);
      return [options.convertsSparse, options.sparseRatio, options.sparseSafe];
    },
    encode_max_depth: integer('encodeDepth', intMax),
    decode_max_depth: integer('decodeDepth', intMax),
    encode_number_precision: integer('precision', 14),
    encode_keep_buffer: toggle('keepsBuffer'),
    encode_invalid_numbers: toggle('encodesInvalid', 'null'),
    decode_invalid_numbers: toggle('decodesInvalid'),
  };
}
