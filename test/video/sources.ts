import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../fixtures/peers/processes.ts';

const picture = ['-f', 'lavfi', '-i', 'testsrc2=size=320x180:rate=15'];
const sound = ['-f', 'lavfi', '-i', 'sine=frequency=440:sample_rate=44100'];
const codecs = ['-c:v', 'libx264', '-preset', 'ultrafast', '-tune', 'zerolatency', '-g', '15', '-c:a', 'aac'];

interface Tracks {
  readonly hasVideo?: boolean;
  readonly hasAudio?: boolean;
}

function inputsOf({ hasVideo = true, hasAudio = true }: Tracks): string[] {
  return [...(hasVideo ? picture : []), ...(hasAudio ? sound : [])];
}

/** Writes a clip with 180 lines, in the format that the ending of `name` selects. Returns its path. */
export async function makeClip(folder: string, name: string, seconds: number, tracks: Tracks = {}): Promise<string> {
  const path = join(folder, name);
  await run('ffmpeg', ['-v', 'error', ...inputsOf(tracks), '-t', String(seconds), ...codecs, path]);
  return path;
}

/** Sends a live picture to an RTMP URL for at most two minutes. With `isServer` it waits there for one client. */
export function sendRtmp(
  url: string,
  { isServer = false, words = [], ...tracks }: Tracks & { isServer?: boolean; words?: readonly string[] } = {},
): ChildProcess {
  const inputs = inputsOf(tracks).flatMap((word) => (word === '-f' ? ['-re', word] : [word]));
  const output = [...words, '-t', '120', '-f', 'flv', ...(isServer ? ['-listen', '1'] : []), url];
  return spawn('ffmpeg', ['-v', 'error', '-nostdin', ...inputs, ...codecs, ...output], { stdio: 'ignore' });
}

/** Decodes the first seconds of an HLS stream with ffmpeg. Returns the types of the tracks that had frames. */
export async function playedTracks(url: string, seconds = 1): Promise<readonly string[]> {
  const words = ['-v', 'error', '-xerror', '-i', `${url}/master.m3u8`, '-t', String(seconds), '-f', 'framecrc', '-'];
  const frames = await run('ffmpeg', words);
  const tracks = [...frames.matchAll(/^#media_type (\d+): (\w+)$/gm)];
  return tracks.filter(([, index]) => frames.includes(`\n${index},`)).map(([, , type]) => type!);
}

/** Returns the ids of the processes that have all these texts in their command line. */
export function processIdsWith(...texts: readonly string[]): readonly number[] {
  return readdirSync('/proc').flatMap((name) => {
    try {
      const command = /^\d+$/.test(name) ? readFileSync(`/proc/${name}/cmdline`, 'utf8') : '';
      return texts.every((text) => command.includes(text)) ? [Number(name)] : [];
    } catch {
      // The process has ended.
      return [];
    }
  });
}
