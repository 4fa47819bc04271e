import { type Arguments, type Library, numberAt } from '../library/arguments.ts';
import { allocate, charge } from '../runtime/run.ts';
import type { LuaFunction, Value } from '../runtime/values.ts';

const view = new DataView(new ArrayBuffer(8));

/** Converts as LuaBitOp does: the sum has the rounded integer in the low bits of its mantissa. */
function bitsAt(args: Arguments, at: number): number {
  view.setFloat64(0, numberAt(args, at) + (2 ** 52 + 2 ** 51));
  return view.getInt32(4);
}

function folding(combine: (a: number, b: number) => number): LuaFunction {
  return (...args) => {
    let bits = bitsAt(args, 0);
    for (let at = args.length - 1; at > 0; at--) bits = combine(bits, bitsAt(args, at));
    return bits;
  };
}

function shifting(shift: (bits: number, count: number) => number): LuaFunction {
  return (...args) => shift(bitsAt(args, 0), bitsAt(args, 1) & 31) | 0;
}

function tohex(...args: Value[]): string {
  const digits = (bitsAt(args, 0) >>> 0).toString(16).padStart(8, '0');
  const count = args.length < 2 ? 8 : bitsAt(args, 1);
  allocate(24);
  charge(30);
  const shown = digits.slice(8 - Math.min(Math.abs(count), 8));
  return count < 0 ? shown.toUpperCase() : shown;
}

export const bitLibrary: Library = {
  tobit: (...args) => bitsAt(args, 0),
  bnot: (...args) => ~bitsAt(args, 0),
  band: folding((a, b) => a & b),
  bor: folding((a, b) => a | b),
  bxor: folding((a, b) => a ^ b),
  lshift: shifting((bits, count) => bits << count),
  rshift: shifting((bits, count) => bits >>> count),
  arshift: shifting((bits, count) => bits >> count),
  rol: shifting((bits, count) => (bits << count) | (bits >>> (32 - count))),
  ror: shifting((bits, count) => (bits >>> count) | (bits << (32 - count))),
  bswap: (...args) => {
    view.setInt32(0, bitsAt(args, 0));
    return view.getInt32(0, true);
  },
  tohex,
};
