import { expect } from 'vitest';
import { run } from '../fixtures/peers/processes.ts';

/** Returns ffmpeg's inputs for a grey picture and silence, with a flash and a beep at 1 s, 4 s, 7 s and so on. */
export function flashAndBeep(size = '160x90'): readonly string[] {
  const isOn = 'between(mod(t,3),0.999,1.3)';
  const picture = `color=gray:size=${size}:rate=25,drawbox=color=white:thickness=fill:enable='${isOn}'`;
  const sound = `sine=1000:sample_rate=48000:samples_per_frame=480,volume=0:enable='not(${isOn})'`;
  return ['-f', 'lavfi', '-i', `${picture}[out0];${sound}[out1]`];
}

/** Returns the seconds at which flashes and beeps begin in a file or a finished playlist. */
export async function marksIn(input: string): Promise<{ flashes: number[]; beeps: number[] }> {
  const brightness = 'crop=8:8,signalstats,metadata=print:key=lavfi.signalstats.YAVG:file=-';
  const loudness =
    'astats=metadata=1:reset=1:measure_perchannel=none,ametadata=print:key=lavfi.astats.Overall.RMS_level:file=-';
  return {
    flashes: await risesIn(input, ['-vf', brightness], 200),
    beeps: await risesIn(input, ['-af', loudness], -40),
  };
}

/** Expects at least `count` beeps, each within 100 ms of a flash. */
export async function expectInStep(input: string, count: number): Promise<void> {
  const { flashes, beeps } = await marksIn(input);
  const seen = `flashes at ${flashes}, beeps at ${beeps}`;
  const stray = beeps.filter((beep) => !flashes.some((flash) => Math.abs(flash - beep) <= 0.1));

  expect(stray, seen).toEqual([]);
  expect(beeps.length, seen).toBeGreaterThanOrEqual(count);
}

async function risesIn(input: string, filter: readonly string[], level: number): Promise<number[]> {
  const text = await run('ffmpeg', ['-v', 'error', '-i', input, ...filter, '-f', 'null', '-']);
  const frames = [...text.matchAll(/pts_time:(\S+)\n.*=(\S+)/g)];
  const isOn = frames.map(([, , value]) => Number(value) > level);
  return frames.filter((_, i) => isOn[i] && isOn[i - 1] === false).map(([, seconds]) => Number(seconds));
}
