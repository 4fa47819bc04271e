import {
  bool,
  bytes,
  f64,
  key,
  levelFor,
  list,
  optional,
  record,
  variant,
  varint,
} from '../../../foundation/base/index.ts';
import { element } from '../collections/collectionCommand.ts';
import { mutation, query } from '../commandRow.ts';
import { valueKind } from '../valueKind.ts';

const level = levelFor.scripts;

// The commands and answers of scripts (docs/internals/scripts.md).

/**
 * `keys` decide the cell. Only the gateway can read `program`. It names its Lua scripts by their hashes; their
 * `sources` are sent only to a peer that lacks them.
 */
const request = { keys: list(key), program: bytes, sources: list(key) };
const uses = { keys: 'route', sources: 'data' } as const;

/** The first byte of an encoded `script`. No UTF-8 text contains it, so a leader finds scripts without parsing. */
export const scriptTag = 0xf5;

export const scriptRows = {
  /** Answers `ran`. It is never logged: the leader runs it, and proposes `scriptEffects` in its place. */
  script: mutation(scriptTag, request, uses, { level }),
  /** The same for a script that cannot write. */
  readScript: query(130, request, uses, { level }),
};

/** With these a script over several cells reads and writes keys as rows, whatever their type. */
export const storedKeyRows = {
  /** Answers `stored`: the row of a key, and a page of the rows of its elements in [from, to). */
  readStored: query(
    131,
    { key, from: key, to: optional(key), isDown: bool, rowsMax: varint },
    { key: 'read', from: 'data', to: 'data' },
    { level },
  ),
  /** Executes the write intents of one key. Without `value` the key is deleted. Answers `ok`. */
  writeStored: mutation(
    132,
    {
      key,
      value: optional(bytes),
      of: valueKind,
      expiresAtMs: f64,
      rows: list(record({ name: key, value: optional(bytes) })),
    },
    { key: 'write', rows: 'data' },
    { level },
  ),
};

export const storedAnswers = {
  /** `item` is missing if the key does not exist. `nowMs` is the time of the cell. */
  stored: variant(60, { item: optional(bytes), rows: list(element), more: bool, nowMs: f64 }),
};

export const scriptAnswers = {
  /** The replies of a script. Only the gateway can read them. */
  ran: variant(61, { result: bytes }),
};
