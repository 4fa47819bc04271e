import { execFile } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Exit } from '../core/exit.ts';

/** The segments between two interruptions of a source, as a fragmented MP4. */
export interface Take {
  readonly file: string;
  /** The name of its initialization section. Takes with the same one have the same format. */
  readonly init: string;
  readonly seconds: number;
}

interface Format {
  /** Both are 0 without a picture. */
  readonly width: number;
  readonly height: number;
  readonly hasSound: boolean;
}

const output = 'joined.mp4';
/** Fills and cuts the sound at the joints, so that it follows its timestamps. */
const steadySound = 'aresample=48000:async=1:min_hard_comp=0.02:first_pts=0';

/** Joins takes, and returns the path of the result. The picture is encoded again only if their formats differ. */
export async function joinTakes(folder: string, takes: readonly Take[]): Promise<string> {
  const isUniform = takes.every(({ init }) => init === takes[0]!.init);
  const uniform = isUniform ? takes : await inOneFormat(folder, takes);
  const list = uniform.map(({ file, seconds }) => `file ${file}\nduration ${seconds.toFixed(3)}\n`);
  await writeFile(join(folder, 'list'), list.join(''));

  const sound = takes.length === 1 ? ['-c:a', 'copy'] : ['-af', steadySound, '-c:a', 'aac', '-b:a', '160k'];
  // The sound of an encoder that was cut off may outlast its picture.
  const seconds = takes.reduce((sum, take) => sum + take.seconds, 0);
  const input = ['-f', 'concat', '-i', 'list', '-t', seconds.toFixed(3)];

  await runFfmpeg(folder, [...input, '-c:v', 'copy', ...sound, '-movflags', '+faststart', output]);
  return join(folder, output);
}

/** Runs ffmpeg in a folder, and returns its standard output. */
export function runFfmpeg(folder: string, words: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const kill = (): void => void child.kill('SIGKILL');
    const child = execFile('ffmpeg', ['-nostdin', '-v', 'error', ...words], { cwd: folder }, (error, out, errors) => {
      process.off('exit', kill);
      if (error === null) resolve(out);
      else if (error.code === 'ENOENT') reject(new Exit(1, 'An export needs ffmpeg on this machine. Install it.'));
      else reject(new Exit(1, `Nothing was exported. ffmpeg failed: ${errors.trim().split('\n').at(-1)}`));
    });
    process.once('exit', kill);
  });
}

/** Gives all takes the largest picture. Black and silence replace a missing track. */
async function inOneFormat(folder: string, takes: readonly Take[]): Promise<readonly Take[]> {
  const formats: Format[] = [];
  for (const { file } of takes) formats.push(await formatOf(folder, file));

  const { width, height } = formats.reduce((a, b) => (b.width * b.height > a.width * a.height ? b : a));
  const fitted = `scale=${width}:${height}:force_original_aspect_ratio=decrease:force_divisible_by=2,pad=${width}:${height}:-1:-1,setsar=1`;
  const picture = [
    '-vf',
    fitted,
    ...'-c:v libx264 -preset veryfast -crf 20 -bf 0 -video_track_timescale 90000'.split(' '),
  ];

  for (const [index, { file, seconds }] of takes.entries()) {
    const own = formats[index]!;
    await runFfmpeg(folder, [
      ...['-f', 'mp4', '-i', file],
      ...(own.width === 0 && width > 0 ? ['-f', 'lavfi', '-i', `color=black:size=${width}x${height}`] : []),
      ...(own.hasSound ? [] : ['-f', 'lavfi', '-i', 'anullsrc']),
      ...(width > 0 ? picture : []),
      ...['-af', `${steadySound},apad`, '-ac', '2', '-c:a', 'pcm_s16le', '-t', seconds.toFixed(3), `${file}.mov`],
    ]);
    await rm(join(folder, file));
  }

  return takes.map((take) => ({ ...take, file: `${take.file}.mov` }));
}

async function formatOf(folder: string, file: string): Promise<Format> {
  const header = await runFfmpeg(folder, ['-f', 'mp4', '-i', file, '-c', 'copy', '-t', '0.1', '-f', 'framecrc', '-']);
  const [, width = 0, height = 0] = /^#dimensions \d+: (\d+)x(\d+)/m.exec(header) ?? [];
  return { width: Number(width), height: Number(height), hasSound: /^#media_type \d+: audio/m.test(header) };
}
