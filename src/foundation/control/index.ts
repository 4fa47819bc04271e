/** Damping for feedback loops: hysteresis, cooldowns and the detection of oscillation. All loops use these rules. */

export {
  adviceMs,
  backoffFactor,
  cooldownLeftMs,
  isLasting,
  isOscillating,
  isReversal,
  RecentPeak,
} from './damping.ts';
