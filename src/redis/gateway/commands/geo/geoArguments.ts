import { type Failure, fail } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { notAFloat, scoreAt, textOfScore } from '../collections/scores.ts';
import { latitudeMax, longitudeMax, type Point } from './geohash.ts';
import type { Shape } from './shape.ts';

const metersOfUnit = new Map([
  ['m', 1],
  ['km', 1000],
  ['ft', 0.3048],
  ['mi', 1609.34],
]);

/** A shape, and the unit in which it was given. */
export interface Area {
  readonly shape: Shape;
  readonly unitMeters: number;
}

/** `longitude latitude`. */
export function pointAt(request: Request, index: number): Point | Failure {
  const longitude = scoreAt(request, index);
  const latitude = scoreAt(request, index + 1);
  if (longitude === undefined || latitude === undefined) return notAFloat;
  if (Math.abs(longitude) <= longitudeMax && Math.abs(latitude) <= latitudeMax) return { longitude, latitude };
  const texts = [longitude, latitude].map((one) => (Number.isFinite(one) ? one.toFixed(6) : textOfScore(one)));
  return fail(`ERR invalid longitude,latitude pair ${texts.join()}`);
}

/** The meters of a unit. */
export function unitAt(request: Request, index: number): number | Failure {
  return metersOfUnit.get(request.word(index)) ?? fail('ERR unsupported unit provided. please use M, KM, FT, MI');
}

/** `radius unit`. */
export function circleAt(request: Request, index: number): Area | Failure {
  const radius = scoreAt(request, index);
  const unitMeters = unitAt(request, index + 1);
  if (radius === undefined) return fail('ERR need numeric radius');
  if (radius < 0) return fail('ERR radius cannot be negative');
  if (typeof unitMeters !== 'number') return unitMeters;
  return { shape: { kind: 'circle', radius: radius * unitMeters }, unitMeters };
}

/** `width height unit`. */
export function boxAt(request: Request, index: number): Area | Failure {
  const width = scoreAt(request, index);
  const height = scoreAt(request, index + 1);
  const unitMeters = unitAt(request, index + 2);
  if (width === undefined) return fail('ERR need numeric width');
  if (height === undefined) return fail('ERR need numeric height');
  if (width < 0 || height < 0) return fail('ERR height or width cannot be negative');
  if (typeof unitMeters !== 'number') return unitMeters;
  return { shape: { kind: 'box', width: width * unitMeters, height: height * unitMeters }, unitMeters };
}
