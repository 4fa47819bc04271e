import { failure, type Key, type Result, success } from '../../../foundation/base/index.ts';
import { atParameter } from '../../../management/httpApi/index.ts';
import { keyBytesMax } from '../../../store/state/index.ts';
import { keyOfText } from '../core/keyText.ts';
import type { Operation } from './operation.ts';

/** A query parameter of an operation. */
export interface Parameter<T> {
  /** Stands for the value in the usage; empty for a flag. */
  readonly placeholder: string;
  readonly isOptional?: true;
  /** The failure is a sentence; undefined means that the parameter is missing. */
  parse(text: string | undefined, name: string): Result<T, string | undefined>;
}

export const flag: Parameter<boolean> = {
  placeholder: '',
  isOptional: true,
  parse: (text) => success(text !== undefined),
};

export function required(placeholder: string, { mayBeEmpty = false } = {}): Parameter<string> {
  return {
    placeholder,
    parse: (text) => (text === undefined || (text === '' && !mayBeEmpty) ? failure(undefined) : success(text)),
  };
}

/** A text that is empty if it is missing. Its handler refuses it then, with a better reason. */
export function textOrEmpty(placeholder: string): Parameter<string> {
  return { placeholder, parse: (text = '') => success(text) };
}

export function optional(placeholder: string): Parameter<string | undefined> {
  return { placeholder, isOptional: true, parse: success };
}

/** An optional parameter. `parse` returns undefined for an invalid text. */
export function checked<T>(placeholder: string, parse: (text: string) => T | undefined): Parameter<T | undefined> {
  return {
    placeholder,
    isOptional: true,
    parse(text, name) {
      const value = text === undefined ? undefined : parse(text);
      return text !== undefined && value === undefined
        ? failure(`Invalid ${name}. Use ${placeholder}.`)
        : success(value);
    },
  };
}

/** A key as the command line shows it. If it is missing, it is the empty key. */
export function keyParameter(placeholder: string, { mayBeEmpty = true } = {}): Parameter<Key> {
  const parse = (text = ''): Result<Key, string | undefined> => {
    const key = keyOfText(text);
    if (key === '' && !mayBeEmpty) return failure(undefined);
    return key.length > keyBytesMax ? failure(`A key has at most ${keyBytesMax} bytes.`) : success(key);
  };
  return { placeholder, parse };
}

/** An integer from `min` to `max`. */
export function limitParameter(fallback: number, max: number, min = 1): Parameter<number> {
  const parse = (text = String(fallback), name = ''): Result<number, string> =>
    Number.isInteger(+text) && +text >= min && +text <= max
      ? success(+text)
      : failure(`Invalid ${name}: ${text}. Use ${min} to ${max}.`);
  return { placeholder: 'N', isOptional: true, parse };
}

export const wholeNumber: Parameter<number | undefined> = {
  placeholder: 'N',
  isOptional: true,
  parse(text, name) {
    if (text === undefined) return success(undefined);
    return /^\d{1,15}$/.test(text) ? success(Number(text)) : failure(`Invalid ${name}: ${text}. Use a whole number.`);
  },
};

/** Checks the query of a request. The failure is a sentence. */
export function parseInput(operation: Operation, query: (name: string) => string | undefined): Result<unknown, string> {
  const input: Record<string, unknown> = {};
  for (const [name, parameter] of parametersOf(operation)) {
    const parsed = parameter.parse(query(name), name);
    if (!parsed.ok) return failure(parsed.error ?? `Missing parameter. Use ${usageOf(operation)}.`);
    input[name] = parsed.value;
  }
  return success(input);
}

/** Returns a request such as `POST /apps/NAME/run?command=COMMAND`. Optional parameters follow in brackets if wanted. */
export function usageOf(operation: Operation, { withOptional = false } = {}): string {
  const all = parametersOf(operation);
  if (operation.isForwardable) all.push([atParameter, optional('PEER')]);

  const shown = [
    ...all.filter(([, one]) => !one.isOptional),
    ...all.filter(([, one]) => one.isOptional && withOptional),
  ];

  const query = shown.map(([name, { placeholder, isOptional }], i) => {
    const text = `${i === 0 ? '?' : '&'}${name}${placeholder && `=${placeholder}`}`;
    return isOptional ? `[${text}]` : text;
  });

  return operation.route.replace(/:(\w+)/g, (_, name: string) => name.toUpperCase()) + query.join('');
}

function parametersOf({ input = {} }: Operation): [string, Parameter<unknown>][] {
  return Object.entries(input);
}
