import type { PathKind } from '../../foundation/network/protocol/index.ts';

/** The query parameter that names the peer which is to answer a request. */
export const atParameter = 'at';

/** Whether a peer of this version uses only the peer port, and forwards requests with `at`. That began with 0.5.0. */
export function hasStreams(version = ''): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > 0 || minor >= 5;
}

/** The way from one peer to another. */
export interface PairReport {
  readonly from: string;
  readonly to: string;
  /** `older`: one of them runs a version before 0.5.0, so the path is not monitored. */
  readonly path: PathKind | 'older' | 'none';
  /** The third peer of a forwarded path. */
  readonly via?: string;
  readonly roundTripMs?: number;
}

export interface NetworkProblem {
  readonly text: string;
  /** The commands that open the blocked port. */
  readonly rules: readonly string[];
}

/** The response to `GET /network`. */
export interface NetworkReport {
  readonly pairs: readonly PairReport[];
  readonly problems: readonly NetworkProblem[];
}

export function pathTextOf({ path, to, via }: PairReport): string {
  const texts = {
    direct: 'direct',
    'dial-back': `${to} dials back`,
    forwarded: `through ${via}`,
    older: 'unknown (older version)',
    none: 'none',
  };
  return texts[path];
}

export function roundTripTextOf({ roundTripMs }: PairReport): string {
  return roundTripMs === undefined ? '-' : `${roundTripMs.toFixed(roundTripMs < 10 ? 1 : 0)} ms`;
}
