import type { Duplex } from 'node:stream';

/** Yields the bytes of a link, and closes it. Throws if it is silent for too long, or sends too much. */
export async function* chunksOf(link: Duplex, bytesMax: number, stalledMsMax: number): AsyncGenerator<Buffer> {
  const timeout = setTimeout(() => link.destroy(new Error('the transfer has stalled')), stalledMsMax);
  let bytes = 0;

  try {
    for await (const chunk of link) {
      bytes += chunk.length;
      if (bytes > bytesMax) throw new Error(`the transfer has more than ${bytesMax} bytes`);

      timeout.refresh();
      yield chunk;
    }
  } finally {
    clearTimeout(timeout);
    link.destroy();
  }
}
