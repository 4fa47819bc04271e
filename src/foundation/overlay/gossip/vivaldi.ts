import type { Entropy } from '../../world/index.ts';
import { coordinateGain, coordinateGainLeast, firstMsMax, heightMsLeast, pullMsMax } from './limits.ts';
import type { Coordinate } from './messages.ts';

/** A peer's coordinate. `error` is the approximate relative error of distances. */
export interface Located {
  readonly coordinate: Coordinate;
  readonly error: number;
}

/**
 * The initial coordinate, at a random position: peers that start at the same point separate slowly, and put all
 * distances into their heights.
 */
export function somewhere(entropy: Entropy): Located {
  const any = (): number => (2 * entropy.fraction() - 1) * firstMsMax;
  return { coordinate: { x: any(), y: any(), z: any(), heightMs: heightMsLeast }, error: 1 };
}

/** The round trip predicted by two coordinates, in milliseconds. */
export function roundTripMs(a: Coordinate, b: Coordinate): number {
  return length(a.x - b.x, a.y - b.y, a.z - b.z) + a.heightMs + b.heightMs;
}

/**
 * Adjusts a coordinate after a measured round trip, as if a spring connected the two peers. The more accurate the other
 * coordinate is compared to this one, the stronger is the pull (Vivaldi: Dabek, Cox, Kaashoek and Morris 2004, with
 * heights).
 */
export function located(own: Located, other: Located, measuredMs: number, entropy: Entropy): Located {
  const { coordinate, error } = own;
  const weight = error / Math.max(error + other.error, Number.MIN_VALUE);
  const foretoldMs = roundTripMs(coordinate, other.coordinate);
  const wrong = Math.min(1, Math.abs(foretoldMs - measuredMs) / measuredMs);
  const follow = coordinateGain * weight;

  // An accurate coordinate moves little, because it would only follow the noise of the network.
  const gain = Math.min(coordinateGain, Math.max(coordinateGainLeast, error)) * weight;
  const pushMs = Math.max(-pullMsMax, Math.min(pullMsMax, gain * (measuredMs - foretoldMs)));
  return {
    coordinate: pushed(coordinate, other.coordinate, pushMs, entropy),
    error: wrong * follow + error * (1 - follow),
  };
}

/** Pushes a coordinate away from another by a distance. Each of the two heights takes its share. */
function pushed(own: Coordinate, other: Coordinate, pushMs: number, entropy: Entropy): Coordinate {
  const [dx, dy, dz] = direction(own, other, entropy);
  const wholeMs = length(dx, dy, dz) + own.heightMs + other.heightMs;
  const flat = pushMs / wholeMs;
  const heightMs = own.heightMs + ((own.heightMs + other.heightMs) / wholeMs) * pushMs;
  return {
    x: own.x + dx * flat,
    y: own.y + dy * flat,
    z: own.z + dz * flat,
    heightMs: Math.max(heightMsLeast, heightMs),
  };
}

/**
 * The direction from the other coordinate to this one. It is random if both are equal, because otherwise they would
 * never separate.
 */
function direction(own: Coordinate, other: Coordinate, entropy: Entropy): readonly [number, number, number] {
  const dx = own.x - other.x;
  const dy = own.y - other.y;
  const dz = own.z - other.z;
  if (dx !== 0 || dy !== 0 || dz !== 0) return [dx, dy, dz];

  const angle = 2 * Math.PI * entropy.fraction();
  const up = 2 * entropy.fraction() - 1;
  const flat = Math.sqrt(1 - up * up);
  return [flat * Math.cos(angle), flat * Math.sin(angle), up];
}

function length(dx: number, dy: number, dz: number): number {
  return Math.sqrt(dx * dx + dy * dy + dz * dz);
}
