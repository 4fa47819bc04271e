import { type Arguments, failOnArgument, textAt } from '../library/arguments.ts';
import { allocate, perRun } from '../runtime/run.ts';
import { tableOf } from '../runtime/table.ts';
import { jsonNull, type Value } from '../runtime/values.ts';
import { decodeJson } from './jsonDecoder.ts';
import { encodeJson } from './jsonEncoder.ts';
import { defaultJsonOptions, type JsonOptions, optionFunctions } from './jsonOptions.ts';

function single(args: Arguments): Arguments {
  return args.length === 1 ? args : failOnArgument(0, 'expected 1 argument');
}

function libraryWith(options: () => JsonOptions): Readonly<Record<string, Value>> {
  return {
    encode: (...args) => encodeJson(single(args)[0], options()),
    decode: (...args) => decodeJson(textAt(single(args), 0), options()),
    ...optionFunctions(options),
    new: () => {
      allocate(4096);
      const own = defaultJsonOptions();
      return tableOf(libraryWith(() => own));
    },
    null: jsonNull,
    _NAME: 'cjson',
    _VERSION: '2.1.0',
  };
}

/** Changed options last until the end of the run. */
export const cjsonLibrary = libraryWith(() => perRun(defaultJsonOptions));
