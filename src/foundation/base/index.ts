/** Bytes, ordered keys, schemas and codecs, assertions and results. This package imports no other. */
export {
  canonicalAddress,
  formatAddress,
  type HostAndPort,
  isInternetName,
  isLoopback,
  isReachedByIpv4,
  isWildcard,
  parseAddress,
  publicAddressOf,
  splitAddress,
  wildcardOf,
} from './address.ts';
export { AssertionError, assert, must, unreachable } from './assert.ts';
export {
  type Bytes,
  bytesEqual,
  bytesIn,
  bytesOfText,
  concatBytes,
  copyBytes,
  emptyBytes,
  heapBytesMax,
  retainBytes,
  textOfBytes,
  utf8Length,
} from './bytes.ts';
export { dateOf, minuteText } from './calendar.ts';
export { checksum, checksumOfKey } from './checksum.ts';
export { type DiskSpace, usableSpaceIn } from './diskSpace.ts';
export { IntMap } from './intMap.ts';
export {
  bytesOfKey,
  compareKeys,
  contains,
  enclosingRange,
  fullRange,
  intersection,
  type Key,
  keyAfter,
  keyIn,
  keyOfBytes,
  lowestKey,
  prefixRange,
  type Range,
  reservedFrom,
  userEnd,
  userKeyBytesMax,
} from './key.ts';
export { levelFor } from './levelFor.ts';
export { orThrow } from './orThrow.ts';
export { Random } from './random.ts';
export { MalformedError, Reader } from './reader.ts';
export { attempt, failure, type Result, success } from './result.ts';
export {
  bool,
  byteSlice,
  bytes,
  empty,
  encode,
  encodeLasting,
  encodeTransient,
  f64,
  type Infer,
  i64,
  key,
  lazy,
  list,
  mapped,
  oneOf,
  optional,
  parse,
  parseBy,
  record,
  type Schema,
  sharedBytes,
  text,
  trailing,
  u8,
  u16,
  u32,
  union,
  type Variant,
  variant,
  varint,
} from './schema.ts';
export { sha256 } from './sha256.ts';
export { shellWord } from './shellWord.ts';
export {
  allocate,
  allocateLongLived,
  type ByteSlice,
  copyPart,
  lastingMax,
  reserveLasting,
  SlabAllocator,
  withoutOutboundSlab,
} from './slab.ts';
export { lowerBound, partitionPoint, SortedMap } from './sortedMap.ts';
export { clockSkewMsMax, isInFuture, leftUntil } from './storedTime.ts';
export { StringHashMap } from './stringHashMap.ts';
export { Writer } from './writer.ts';
