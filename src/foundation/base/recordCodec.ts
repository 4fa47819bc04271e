import { assert } from './assert.ts';
import { canCompile } from './canCompile.ts';
import type { Reader } from './reader.ts';
import type { Writer } from './writer.ts';

interface Codec {
  readonly write: (writer: Writer, value: never) => void;
  readonly read: (reader: Reader) => unknown;
}

/** The only text that is compiled into a codec: names from our own source. */
const fieldName = /^[a-zA-Z][a-zA-Z0-9]*$/;

/**
 * The codec of an object with these fields, in their order, and with a `kind` if one is given. It is compiled for its
 * fields, because a common loop would be slow: it would see objects of many shapes.
 */
export function recordCodec(names: readonly string[], codecs: readonly Codec[], kind?: string): Codec {
  for (const name of [...names, kind ?? 'none']) assert(fieldName.test(name), `${name} is not a valid field name`);
  if (!canCompile) return interpretedCodec(names, codecs, kind);

  const inners = names.map((_, i) => `c${i}`);
  const writes = names.map((name, i) => `c${i}.write(w, v.${name});`);
  const fields = names.map((name, i) => `${name}: c${i}.read(r)`);
  if (kind !== undefined) fields.unshift(`kind: '${kind}'`);

  const body = `return { write: (w, v) => { ${writes.join(' ')} }, read: (r) => ({ ${fields.join(', ')} }) };`;
  return new Function(...inners, body)(...codecs) as Codec;
}

function interpretedCodec(names: readonly string[], codecs: readonly Codec[], kind: string | undefined): Codec {
  return {
    write: (writer, value) => {
      for (const [i, name] of names.entries()) codecs[i]!.write(writer, value[name]);
    },
    read: (reader) => {
      const value: Record<string, unknown> = kind === undefined ? {} : { kind };
      for (const [i, name] of names.entries()) value[name] = codecs[i]!.read(reader);
      return value;
    },
  };
}
