import { closeSync, fsyncSync, openSync, readdirSync, readFileSync, statSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';

const damagedBytes = 8;
/** The header of a record: its length, its checksum, and the start of its group. */
const headerBytes = 16;

/**
 * Returns the last written file of a stopped peer's journal, and the part of it that holds records. Undefined if there
 * is none yet.
 */
function lastSegment(folder) {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.journal'))
    .map((path) => join(folder, path));
  const [path] = paths.sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  if (path === undefined) return undefined;
  const bytes = readFileSync(path);
  return { path, bytes, end: endOf(bytes, Number.parseInt(basename(path), 10)) };
}

/**
 * Returns the offset after the last record. Stale records from an earlier use of the file name a group before its
 * start.
 */
function endOf(bytes, start) {
  let end = 0;
  while (end + headerBytes <= bytes.length) {
    const [length, group] = [bytes.readUInt32LE(end), bytes.readDoubleLE(end + 8)];
    if (group < start || bytes.readUInt32LE(end + 4) === 0 || end + headerBytes + length > bytes.length) break;
    end += headerBytes + length;
  }
  return end;
}

/** Applies `act` to a stopped peer's journal, if it has one. */
function withJournal(folder, act) {
  const segment = lastSegment(folder);
  if (segment !== undefined) act(segment);
}

function write(path, bytes, at) {
  const file = openSync(path, 'r+');
  writeSync(file, bytes, 0, bytes.length, at);
  fsyncSync(file);
  closeSync(file);
}

/** Flips bits in the middle of a journal's records. */
export function damageMiddle(folder) {
  withJournal(folder, ({ path, bytes, end }) => {
    const middle = Math.floor(end / 2);
    write(
      path,
      bytes.subarray(middle, middle + damagedBytes).map((byte) => byte ^ 0xff),
      middle,
    );
  });
}

/** Overwrites up to `bytesMax` bytes at a journal's end with zeros, as if they had never been written. */
export function cutTail(folder, bytesMax) {
  withJournal(folder, ({ path, end }) => {
    const length = Math.min(end, bytesMax);
    write(path, Buffer.alloc(length), end - length);
  });
}

/** Leaves half a record after the end, as a power failure in the middle of a write does. */
export function tearTail(folder, random) {
  withJournal(folder, ({ path, bytes, end }) => {
    const torn = Buffer.from(Array.from({ length: 40 }, () => random.below(256)));
    if (end + 8 + torn.length < bytes.length) write(path, torn, end + 8);
  });
}
