import type { Schema } from '../../foundation/base/index.ts';

/** An optional field at the very end of a message. Without a value it takes no bytes, so older versions can read the rest. */
export function trailing<T>(schema: Schema<T>): Schema<T | undefined> {
  return {
    write(writer, value) {
      if (value !== undefined) schema.write(writer, value);
    },
    read: (reader) => (reader.remaining === 0 ? undefined : schema.read(reader)),
  };
}
