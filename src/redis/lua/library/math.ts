import { isNegative } from '../runtime/numbers.ts';
import { power } from '../runtime/operators.ts';
import { charge, fail, nativeSite, perRun, run } from '../runtime/run.ts';
import { type LuaFunction, none, type Results, type Value } from '../runtime/values.ts';
import { type Arguments, failOnArgument, intAt, type Library, numberAt } from './arguments.ts';

const randomMax = 2 ** 31 - 1;

/** The generator `lrand48` of POSIX, which Redis uses. */
class Rand48 {
  private state = 0n;

  seed(seed: number): this {
    this.state = (BigInt(seed >>> 0) << 16n) | 0x330en;
    return this;
  }

  next(): number {
    charge(30);
    this.state = BigInt.asUintN(48, this.state * 0x5deece66dn + 11n);
    return Number(this.state >> 17n);
  }
}

const newGenerator = (): Rand48 => new Rand48().seed(run.seed);

function random(...args: Value[]): number {
  const fraction = (perRun(newGenerator).next() % randomMax) / randomMax;
  if (args.length === 0) return fraction;

  if (args.length > 2) fail('wrong number of arguments');
  const low = args.length === 1 ? 1 : intAt(args, 0);
  const high = intAt(args, args.length - 1);
  if (low > high) failOnArgument(args.length - 1, 'interval is empty');
  return Math.floor(fraction * (high - low + 1)) + low;
}

function extreme(args: Arguments, sign: number): number {
  let best = numberAt(args, 0);
  for (let at = 1; at < args.length; at++) {
    const value = numberAt(args, at);
    if (sign * value > sign * best) best = value;
  }
  return best;
}

/** Multiplies by a power of two that may itself be out of range. */
function scale(value: number, exponent: number): number {
  const bounded = Math.max(-2200, Math.min(2200, exponent));
  const third = Math.trunc(bounded / 3);
  return value * 2 ** third * 2 ** third * 2 ** (bounded - 2 * third);
}

function frexp(value: number): Results {
  if (value === 0 || !Number.isFinite(value)) return [value, 0];
  let exponent = Math.floor(Math.log2(Math.abs(value))) - 1;
  while (Math.abs(scale(value, -exponent)) >= 1) exponent++;
  return [scale(value, -exponent), exponent];
}

function modf(value: number): Results {
  const fraction = Number.isFinite(value) || Number.isNaN(value) ? Math.abs(value % 1) : 0;
  return [Math.trunc(value), isNegative(value) ? -fraction : fraction];
}

function unary(apply: (value: number) => Results): LuaFunction {
  return (...args) => apply(numberAt(args, 0));
}

const fmod: LuaFunction = (...args) => numberAt(args, 0) % numberAt(args, 1);
const sameAsInJavaScript = [
  'abs',
  'acos',
  'asin',
  'atan',
  'ceil',
  'cos',
  'cosh',
  'exp',
  'floor',
  'log',
  'log10',
  'sin',
  'sinh',
  'sqrt',
  'tan',
  'tanh',
] as const;

export const mathLibrary: Library = {
  ...Object.fromEntries(sameAsInJavaScript.map((name) => [name, unary(Math[name])])),
  atan2: (...args) => Math.atan2(numberAt(args, 0), numberAt(args, 1)),
  deg: unary((value) => value / (Math.PI / 180)),
  fmod,
  frexp: unary(frexp),
  ldexp: (...args) => scale(numberAt(args, 0), intAt(args, 1)),
  max: (...args) => extreme(args, 1),
  min: (...args) => extreme(args, -1),
  mod: fmod,
  modf: unary(modf),
  pow: (...args) => power(numberAt(args, 0), numberAt(args, 1), nativeSite),
  rad: unary((value) => value * (Math.PI / 180)),
  random,
  randomseed: (...args) => {
    perRun(newGenerator).seed(intAt(args, 0));
    return none;
  },
};
