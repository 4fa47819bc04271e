/**
 * Reads the extended attributes in a `tar` archive. GNU `tar` before 1.35 cannot restore those of a read-only file
 * without root, and then fails. So it unpacks none, and they are written afterwards.
 */
import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { Attribute, OnLoss } from './attributes.ts';
import { attributeBytesMax } from './limits.ts';

const blockBytes = 512;
const attributePrefix = 'SCHILY.xattr.';
const extendedType = 'x';
/** Only the format `gnu` has these sparse files, and it has no attributes. */
const oldSparseType = 'S';

/** Reads a compressed archive beside its other readers. It does not report damage, because `tar` does. */
export function archivedAttributes(archive: Readable, onLoss: OnLoss): Promise<readonly Attribute[]> {
  const plain = archive.pipe(createGunzip());
  const scanner = new AttributeScanner(onLoss);

  plain.on('data', (chunk: Buffer) => scanner.add(chunk));
  plain.on('error', () => archive.resume());
  return new Promise((resolve) => plain.on('close', () => resolve(scanner.attributes)));
}

/** Follows the headers of an archive in the format `pax`, and skips the content of its files. */
export class AttributeScanner {
  readonly attributes: Attribute[] = [];
  readonly #onLoss: OnLoss;
  #expected: 'header' | 'records' | 'nothing' = 'header';
  /** The size of the expected item, the bytes before it, and what has arrived of it. */
  #itemBytes = blockBytes;
  #skippedBytes = 0;
  #item = '';
  /** The records of the last extended header. They describe the next member. */
  #records: ReadonlyMap<string, string> = new Map();
  #keptBytes = 0;

  constructor(onLoss: OnLoss) {
    this.#onLoss = onLoss;
  }

  add(chunk: Buffer): void {
    for (let at = 0; at < chunk.length && this.#expected !== 'nothing';) {
      const skipped = Math.min(this.#skippedBytes, chunk.length - at);
      this.#skippedBytes -= skipped;
      at += skipped;

      const piece = chunk.toString('latin1', at, at + this.#itemBytes - this.#item.length);
      this.#item += piece;
      at += piece.length;
      if (this.#item.length === this.#itemBytes) this.#finishItem();
    }
  }

  #finishItem(): void {
    const item = this.#item;
    this.#item = '';
    if (this.#expected === 'header') return this.#onHeader(item);

    this.#records = recordsIn(item);
    this.#expectHeaderAfter(paddedSize(item.length) - item.length);
  }

  #onHeader(header: string): void {
    const type = header[156];
    const size = Number(this.#records.get('size') ?? octalIn(header.slice(124, 136)));

    if (!Number.isSafeInteger(size) || size < 0 || type === oldSparseType) this.#expected = 'nothing';
    else if (type === extendedType) this.#expectRecords(size);
    else this.#onMember(header, size);
  }

  #expectRecords(size: number): void {
    this.#expected = 'records';
    this.#itemBytes = size;
    if (this.#keptBytes + size <= attributeBytesMax) return;

    this.#expected = 'nothing';
    this.#onLoss(`extended attributes and ACLs beyond ${attributeBytesMax / 2 ** 20} MB are not copied`);
  }

  #onMember(header: string, size: number): void {
    const records = this.#records;
    const shortName = posix.join(textIn(header.slice(345, 500)), textIn(header.slice(0, 100)));
    const member = records.get('GNU.sparse.name') ?? records.get('path') ?? shortName;
    const path = posix.join('.', member, '.');

    for (const [key, value] of records) {
      // The label of SELinux belongs to the machine.
      if (!key.startsWith(attributePrefix) || key === `${attributePrefix}security.selinux`) continue;

      // GNU tar escapes these two characters.
      const name = key.slice(attributePrefix.length).replace(/%(3D|25)/g, decodeURIComponent);
      this.attributes.push({ path, name, value });
      this.#keptBytes += path.length + name.length + value.length;
    }

    this.#records = new Map();
    this.#expectHeaderAfter(paddedSize(size));
  }

  #expectHeaderAfter(bytes: number): void {
    this.#expected = 'header';
    this.#itemBytes = blockBytes;
    this.#skippedBytes = bytes;
  }
}

/** Each record is `LENGTH KEY=VALUE\n`, where the length counts all of it. */
function recordsIn(text: string): ReadonlyMap<string, string> {
  const records = new Map<string, string>();
  const start = /(\d+) ([^=]*)=/y;

  for (let found = start.exec(text); found !== null; found = start.exec(text)) {
    const end = found.index + Number(found[1]);
    if (end <= start.lastIndex) break;

    records.set(found[2]!, text.slice(start.lastIndex, end - 1));
    start.lastIndex = end;
  }

  return records;
}

/** Returns NaN for the empty block at the end of an archive. */
function octalIn(field: string): number {
  return Number.parseInt(field, 8);
}

function textIn(field: string): string {
  return field.split('\0', 1)[0]!;
}

function paddedSize(size: number): number {
  return Math.ceil(size / blockBytes) * blockBytes;
}
