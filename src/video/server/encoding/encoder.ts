import type { Readable } from 'node:stream';
import type { Bytes } from '../../../foundation/base/index.ts';
import { announce, type PlaylistEntry, type Rendition } from '../../stream/index.ts';
import { errorBytesMax, leadSegmentsMax } from '../limits.ts';
import type { SegmentSet } from '../media/liveWindow.ts';
import { nodeCryptography } from '../nodeCryptography.ts';
import { type Rung, type Tracks, tracksIn } from './encodingPlan.ts';
import { type Fragment, fragmentsOf } from './fragments.ts';

/** Reads a track list up to the end of its header, and discards the rest. Undefined if it ends before. */
export function readTracks(list: Readable): Promise<Tracks | undefined> {
  let text = '';
  return new Promise((resolve) => {
    const onData = (chunk: Buffer): void => {
      text += String(chunk);
      const tracks = tracksIn(text);
      if (tracks === undefined && text.length <= errorBytesMax) return;
      list.off('data', onData).resume();
      resolve(tracks);
    };
    list.on('data', onData).once('close', () => resolve(undefined));
  });
}

/** Yields the lines of a track list. Throws if the pipe is destroyed. */
export async function* linesOf(list: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of list) {
    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop()!.slice(0, errorBytesMax);
    yield* lines;
  }
}

/**
 * Yields one fragment of each output at a time, until one output ends. ffmpeg writes the outputs in any order and blocks
 * on a full pipe, so each is read ahead.
 */
export async function* alignedFragments(
  outputs: readonly AsyncIterable<Buffer>[],
): AsyncGenerator<readonly Fragment[]> {
  const readers = outputs.map((output) => fragmentsOf(output));
  const request = (): Promise<IteratorResult<Fragment>[]> => {
    const next = Promise.all(readers.map((reader) => reader.next()));
    // An error is thrown when its turn comes.
    next.catch(() => undefined);
    return next;
  };
  const ahead = Array.from({ length: leadSegmentsMax }, request);
  for (;;) {
    const results = await ahead.shift()!;
    if (results.some(({ done }) => done)) return;
    ahead.push(request());
    yield results.map(({ value }) => value as Fragment);
  }
}

/** Signs one fragment of each rendition. */
export function signedSet(
  secretKey: Bytes,
  ladder: readonly Rung[],
  fragments: readonly Fragment[],
  entry: Omit<PlaylistEntry, 'rendition' | 'init' | 'durationMs'>,
): SegmentSet {
  const renditions = fragments.map(({ init: { width, height, codecs } }, index): Rendition => {
    const { videoKbps, audioKbps } = ladder[index]!;
    // A segment may exceed the rate of the encoder by a part of its buffer, and the container adds to it.
    return { bandwidth: 1_100 * (videoKbps + audioKbps), width, height, codecs };
  });
  const segments = fragments.map(({ init, content, durationMs }, rendition) => {
    const own = {
      rendition,
      init: nodeCryptography.hash(init.content),
      durationMs: Math.max(1, Math.round(durationMs)),
    };
    const { signed } = announce(nodeCryptography, secretKey, { ...entry, ...own }, content);
    return { announcement: signed, init: init.content, content };
  });
  return { renditions, segments };
}
