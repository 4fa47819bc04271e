import type { Bytes } from '../../../../foundation/base/index.ts';
import type { Channel } from '../../../client/remote/index.ts';
import type { AppHost } from '../appHost.ts';

/** Converts the values of a program to text and back. */
export interface ValueEncoding {
  /** Throws if `decode` would not return an equal value. The error calls the value `subject`. */
  encode(value: unknown, subject: string): string;
  decode(text: string): unknown;
  encodeThrown(thrown: unknown): string;
}

/** The environment of an instance that serves or calls components. */
export interface CallableHost extends AppHost {
  readonly values: ValueEncoding;
  /** Idle components go to sleep early when those that are awake need more memory than this. */
  readonly awakeBytesMax: number;
  /** False in virtual time, where a late timer does not mean that a handler has blocked the thread. */
  readonly canBlock: boolean;
  /** Calls `run` after the input that is ready now, so that its work is batched. */
  soon(run: () => void): void;
  /** Returns a random number in [0, 1). */
  fraction(): number;
  listen(channel: string, onMessage: (bytes: Bytes) => void): Channel;
}
