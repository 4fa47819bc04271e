import { segmentBytesMax } from '../../stream/index.ts';

/** An initialization section, and the facts that playlists need. */
export interface InitSection {
  readonly content: Buffer;
  /** Both are 0 without video. */
  readonly width: number;
  readonly height: number;
  readonly codecs: string;
  /** The ticks per second of the first track. */
  readonly timescale: number;
}

/** One `moof` box with its `mdat` box. */
export interface Fragment {
  readonly init: InitSection;
  readonly content: Buffer;
  readonly durationMs: number;
}

const headerBytes = 8;

/** Splits the fragmented MP4 that ffmpeg writes (ISO/IEC 14496-12). Throws if it is malformed or too large. */
export async function* fragmentsOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Fragment> {
  let init: InitSection | undefined;
  let before: Buffer = Buffer.alloc(0);
  for await (const box of boxesOf(chunks)) {
    const type = box.toString('latin1', 4, headerBytes);
    if (type === 'moov') init = initOf(Buffer.concat([before, box]));
    if (type === 'mdat' && init !== undefined) {
      const content = Buffer.concat([before, box]);
      if (content.length > segmentBytesMax) throw new Error(`a segment has ${content.length} bytes`);
      yield { init, content, durationMs: (1_000 * ticksOf(find(before, 'moof', 'traf'))) / init.timescale };
    }
    before = box;
  }
}

async function* boxesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let parts: Buffer[] = [];
  let length = 0;
  let needed = headerBytes;
  for await (const chunk of chunks) {
    parts.push(chunk);
    length += chunk.length;
    while (length >= needed) {
      const all = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
      const size = all.readUInt32BE(0);
      if (size < headerBytes || size > segmentBytesMax) throw new Error(`an MP4 box has ${size} bytes`);

      const isWhole = length >= size;
      if (isWhole) yield all.subarray(0, size);
      parts = [isWhole ? all.subarray(size) : all];
      [length, needed] = isWhole ? [length - size, headerBytes] : [length, size];
    }
  }
}

/** Returns the bodies of the boxes of one type in a sequence of boxes. */
function childrenOf(boxes: Buffer, type: string): Buffer[] {
  const found: Buffer[] = [];
  for (let at = 0; at + headerBytes <= boxes.length;) {
    const end = at + Math.max(headerBytes, boxes.readUInt32BE(at));
    if (boxes.toString('latin1', at + 4, at + headerBytes) === type) found.push(boxes.subarray(at + headerBytes, end));
    at = end;
  }
  return found;
}

function find(boxes: Buffer, ...path: readonly string[]): Buffer {
  return path.reduce((parent, type) => {
    const [child] = childrenOf(parent, type);
    if (child === undefined) throw new Error(`an MP4 box ${type} is missing`);
    return child;
  }, boxes);
}

function initOf(content: Buffer): InitSection {
  const moov = find(content, 'moov');
  // The entries of a sample description follow its version and their number.
  const entries = childrenOf(moov, 'trak').map((trak) => find(trak, 'mdia', 'minf', 'stbl', 'stsd').subarray(8));
  const [video] = entries.flatMap((one) => childrenOf(one, 'avc1'));
  const hasAudio = entries.some((one) => childrenOf(one, 'mp4a').length > 0);

  // A visual sample entry has 78 bytes before its boxes. Profile, constraints and level name the codec (RFC 6381).
  const avc = video && `avc1.${find(video.subarray(78), 'avcC').toString('hex', 1, 4)}`;
  const header = find(moov, 'trak', 'mdia', 'mdhd');
  const timescale = header.readUInt32BE(header[0] === 1 ? 20 : 12);
  if (timescale === 0) throw new Error('an MP4 track has no timescale');

  const codecs = [...(avc ? [avc] : []), ...(hasAudio ? ['mp4a.40.2'] : [])].join(',');
  return { content, width: video?.readUInt16BE(24) ?? 0, height: video?.readUInt16BE(26) ?? 0, codecs, timescale };
}

/** Returns the duration of a track fragment. The flags of its boxes say which fields they have. */
function ticksOf(traf: Buffer): number {
  const tfhd = find(traf, 'tfhd');
  const has = (box: Buffer, flag: number): number => Number((box.readUInt32BE(0) & flag) !== 0);
  const usual = has(tfhd, 0x8) ? tfhd.readUInt32BE(8 + 8 * has(tfhd, 0x1) + 4 * has(tfhd, 0x2)) : 0;
  let ticks = 0;

  for (const trun of childrenOf(traf, 'trun')) {
    const samples = trun.readUInt32BE(4);
    const first = 8 + 4 * (has(trun, 0x1) + has(trun, 0x4));
    const stride = 4 * (1 + has(trun, 0x200) + has(trun, 0x400) + has(trun, 0x800));
    if (!has(trun, 0x100)) ticks += samples * usual;
    else for (let i = 0; i < samples; i++) ticks += trun.readUInt32BE(first + i * stride);
  }

  return ticks;
}
