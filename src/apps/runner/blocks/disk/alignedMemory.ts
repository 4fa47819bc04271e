import { transferBytesMax, transfersMax } from '../limits.ts';

declare const WebAssembly: { Memory: new (pages: { initial: number }) => { readonly buffer: ArrayBuffer } };

const pageBytes = 65_536;
const waiting: ((buffer: Buffer) => void)[] = [];
let free: Buffer[] | undefined;

/** Lends one of a fixed number of buffers for direct I/O. Each has `transferBytesMax`. */
export async function withAlignedBuffer(use: (buffer: Buffer) => Promise<void>): Promise<void> {
  free ??= newBuffers();
  const buffer = free.pop() ?? (await new Promise<Buffer>((resolve) => waiting.push(resolve)));

  try {
    await use(buffer);
  } finally {
    const next = waiting.shift();
    if (next === undefined) free.push(buffer);
    else next(buffer);
  }
}

/** In Node only the memory of WebAssembly begins at a page. */
function newBuffers(): Buffer[] {
  const { buffer } = new WebAssembly.Memory({ initial: (transfersMax * transferBytesMax) / pageBytes });

  return Array.from({ length: transfersMax }, (_, i) => Buffer.from(buffer, i * transferBytesMax, transferBytesMax));
}
