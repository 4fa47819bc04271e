import { edgesOf, fullDepth, type Point, type Tile, tileOf } from './geohash.ts';

/** In meters. */
export type Shape =
  | { readonly kind: 'circle'; readonly radius: number }
  | { readonly kind: 'box'; readonly width: number; readonly height: number };

/** The constants of Redis, in meters. */
const earthRadius = 6372797.560856;
const halfEquator = 20037726.37;
const radiansPerDegree = Math.PI / 180;

/** Steps east and north from a tile. A search without an order returns the members in this order, as Redis does. */
const neighbors = [
  [0, 0],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
] as const;

/** The distance on a sphere in meters, by the haversine formula. */
export function distanceBetween(a: Point, b: Point): number {
  const first = a.latitude * radiansPerDegree;
  const second = b.latitude * radiansPerDegree;
  const across = Math.sin((b.longitude * radiansPerDegree - a.longitude * radiansPerDegree) / 2);
  if (across === 0) return earthRadius * Math.abs(second - first);

  const along = Math.sin((second - first) / 2);
  const haversine = along * along + Math.cos(first) * Math.cos(second) * across * across;
  return 2 * earthRadius * Math.asin(Math.min(1, Math.sqrt(haversine)));
}

/** The distance of a point from the center of a shape; undefined if it lies outside. */
export function distanceWithin(shape: Shape, center: Point, point: Point): number | undefined {
  const distance = distanceBetween(center, point);
  if (shape.kind === 'circle') return distance > shape.radius ? undefined : distance;
  const corner = { longitude: center.longitude, latitude: point.latitude };
  const isOutside =
    distanceBetween(corner, center) > shape.height / 2 || distanceBetween(point, corner) > shape.width / 2;
  return isOutside ? undefined : distance;
}

/** Up to nine tiles that cover a shape: that of its center, and the neighbors that it reaches. */
export function coveringTiles(shape: Shape, center: Point): Tile[] {
  const bounds = boundsOf(shape, center);
  let tile = tileOf(center, depthFor(shape, center));
  const above = edgesOf(moved(tile, 1, 1));
  const below = edgesOf(moved(tile, -1, -1));
  const isTooSmall =
    above.north < bounds.north || above.east < bounds.east || below.south > bounds.south || below.west > bounds.west;
  if (isTooSmall && tile.depth > 1) tile = tileOf(center, tile.depth - 1);

  const own = edgesOf(tile);
  const tiles = new Map<string, Tile>();
  for (const [east, north] of neighbors) {
    const isBeyond =
      (north < 0 && own.south < bounds.south) ||
      (north > 0 && own.north > bounds.north) ||
      (east < 0 && own.west < bounds.west) ||
      (east > 0 && own.east > bounds.east);
    const one = moved(tile, east, north);
    if (!isBeyond || tile.depth === 1) tiles.set(`${one.column} ${one.row}`, one);
  }

  return [...tiles.values()];
}

/** Quarters a tile `times` times. Returns the parts that the shape may reach, in the order of their scores. */
export function partsInReach(shape: Shape, center: Point, tile: Tile, times: number): Tile[] {
  const { west, east, south, north } = edgesOf(tile);
  const middle = { longitude: (west + east) / 2, latitude: (south + north) / 2 };
  // The way along a parallel and then along a meridian is never shorter than the distance.
  const degrees = (north - south + (east - west) * Math.abs(Math.cos(middle.latitude * radiansPerDegree))) / 2;
  const reach = shape.kind === 'circle' ? shape.radius : (shape.width + shape.height) / 2;
  if (distanceBetween(center, middle) > reach + degrees * radiansPerDegree * earthRadius) return [];
  if (times === 0 || tile.depth === fullDepth) return [tile];

  const { column, row, depth } = tile;
  return [0, 1, 2, 3].flatMap((i) =>
    partsInReach(shape, center, { column: 2 * column + (i >> 1), row: 2 * row + (i & 1), depth: depth + 1 }, times - 1),
  );
}

/** The map wraps around at its edges. */
function moved({ column, row, depth }: Tile, east: number, north: number): Tile {
  const step = (index: number, by: number): number => (by === 0 ? index : (index + by) & (2 ** depth - 1));
  return { column: step(column, east), row: step(row, north), depth };
}

function boundsOf(shape: Shape, { longitude, latitude }: Point): ReturnType<typeof edgesOf> {
  const [across, along] = shape.kind === 'circle' ? [shape.radius, shape.radius] : [shape.width / 2, shape.height / 2];
  const tall = along / earthRadius / radiansPerDegree;
  // The shape spans most degrees of longitude at the edge that is nearer to a pole.
  const wide = across / earthRadius / Math.cos((Math.abs(latitude) + tall) * radiansPerDegree) / radiansPerDegree;
  return { west: longitude - wide, east: longitude + wide, south: latitude - tall, north: latitude + tall };
}

/** The depth at which a tile is about as large as the shape. Tiles are narrower near the poles. */
function depthFor(shape: Shape, { latitude }: Point): number {
  const radius = shape.kind === 'circle' ? shape.radius : Math.hypot(shape.width / 2, shape.height / 2);
  if (radius === 0) return fullDepth;
  const narrowing = Math.abs(latitude) > 80 ? 2 : Math.abs(latitude) > 66 ? 1 : 0;
  return Math.max(1, Math.min(fullDepth, Math.ceil(Math.log2(halfEquator / radius)) - 1 - narrowing));
}
