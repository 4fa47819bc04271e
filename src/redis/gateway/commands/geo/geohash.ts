/** In degrees. */
export interface Point {
  readonly longitude: number;
  readonly latitude: number;
}

/** A box of a grid that halves the map `depth` times in both directions. */
export interface Tile {
  readonly column: number;
  readonly row: number;
  readonly depth: number;
}

export const longitudeMax = 180;
/** The edge of the Web Mercator map. */
export const latitudeMax = 85.05112878;
/** The depth of a score, which has 52 bits. */
export const fullDepth = 26;
const alphabet = '0123456789bcdefghjkmnpqrstuvwxyz';

export function tileOf({ longitude, latitude }: Point, depth: number, pole = latitudeMax): Tile {
  const indexOf = (degrees: number, max: number): number => Math.floor(((degrees + max) / (2 * max)) * 2 ** depth);
  return { column: indexOf(longitude, longitudeMax), row: indexOf(latitude, pole), depth };
}

export function edgesOf({ column, row, depth }: Tile): Record<'west' | 'east' | 'south' | 'north', number> {
  const edge = (index: number, max: number): number => -max + (index / (1 << depth)) * (2 * max);
  return {
    west: edge(column, longitudeMax),
    east: edge(column + 1, longitudeMax),
    south: edge(row, latitudeMax),
    north: edge(row + 1, latitudeMax),
  };
}

/** The scores [from, to) of the points in a tile. The bits of a score alternate between column and row. */
export function scoresOf({ column, row, depth }: Tile): { readonly from: number; readonly to: number } {
  const interleave = (shift: number): number => 2 * spread(column >>> shift) + spread(row >>> shift);
  const code = interleave(16) * 2 ** 32 + interleave(0);
  const size = 4 ** (fullDepth - depth);
  return { from: code * size, to: (code + 1) * size };
}

export function scoreOfPoint(point: Point): number {
  return scoresOf(tileOf(point, fullDepth)).from;
}

/** The center of the tile of a score. Any number gives a point on the map. */
export function pointOfScore(score: number): Point {
  const whole = Math.trunc(score);
  const high = Math.floor(whole / 2 ** 32) >>> 0;
  const low = whole >>> 0;
  const indexAt = (shift: number): number => gather(high >>> shift) * 2 ** 16 + gather(low >>> shift);
  const { west, east, south, north } = edgesOf({ column: indexAt(1), row: indexAt(0), depth: fullDepth });
  return { longitude: Math.min(longitudeMax, (west + east) / 2), latitude: Math.min(latitudeMax, (south + north) / 2) };
}

/** The standard geohash, whose map reaches the poles. 52 bits fill only ten of its eleven characters. */
export function geohashOf(point: Point): string {
  const code = scoresOf(tileOf(point, fullDepth, 90)).from;
  let text = '';
  for (let shift = 47; shift > 0; shift -= 5) text += alphabet[Math.floor(code / 2 ** shift) % 32];
  return `${text}0`;
}

/** Moves the lowest 16 bits to the even positions. */
function spread(bits: number): number {
  bits = ((bits & 0xff00) << 8) | (bits & 0xff);
  bits = (bits | (bits << 4)) & 0x0f0f0f0f;
  bits = (bits | (bits << 2)) & 0x33333333;
  return (bits | (bits << 1)) & 0x55555555;
}

/** The inverse of `spread`. */
function gather(bits: number): number {
  bits = (bits & 0x11111111) | ((bits >>> 1) & 0x22222222);
  bits = (bits | (bits >>> 2)) & 0x0f0f0f0f;
  bits = (bits | (bits >>> 4)) & 0x00ff00ff;
  return (bits | (bits >>> 8)) & 0xffff;
}
