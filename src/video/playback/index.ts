/** A player without a decoder, for headless viewers and the simulator. */
export { Playback, type PlaybackOptions } from './playback.ts';
