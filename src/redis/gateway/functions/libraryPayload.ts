import {
  type Bytes,
  bytesOfKey,
  failure,
  keyOfBytes,
  type Result,
  success,
  Writer,
} from '../../../foundation/base/index.ts';
import { bodyOfPayload, sealPayload } from '../commands/dump/payloadFooter.ts';
import { RdbReader, Refusal } from '../commands/dump/rdbReader.ts';
import { writeString } from '../commands/dump/rdbWriter.ts';
import { librariesLoadMs, librariesMax, libraryBytesMax } from '../limits.ts';
import { Budget } from '../scripts/budget.ts';
import { type Libraries, type Library, libraryOf, tooLargeLibraries, tooManyLibraries } from './libraries.ts';

const libraryType = 245;
/** That of Redis 7.0. */
const rdbVersion = 10;

/** The reply of FUNCTION DUMP. */
export function payloadOfLibraries(libraries: Libraries): Bytes {
  const writer = new Writer();

  for (const { code } of libraries) {
    writer.u8(libraryType);
    writeString(writer, bytesOfKey(code));
  }

  return sealPayload(writer, rdbVersion);
}

/** Decodes the payload of FUNCTION RESTORE. The failure is the error reply. */
export function librariesOfPayload(payload: Bytes): Result<Libraries, string> {
  const opened = bodyOfPayload(payload);
  if (!opened.ok) return opened;

  const reader = new RdbReader(opened.value.body);
  const libraries: Library[] = [];
  const budget = new Budget(librariesLoadMs, undefined);
  let bytes = 0;

  try {
    while (!reader.isAtEnd) {
      if (reader.byte() !== libraryType) return failure('ERR given type is not a function');
      if (libraries.length === librariesMax) return tooManyLibraries;

      const code = reader.string();
      bytes += code.length;
      if (bytes > libraryBytesMax) return tooLargeLibraries;

      const library = libraryOf(keyOfBytes(code), budget);
      if (!library.ok) return library;
      libraries.push(library.value);
    }
  } catch (thrown) {
    if (thrown instanceof Refusal) return failure(thrown.reply);
    throw thrown;
  }

  return success(libraries);
}
