import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { publish } from '../../foundation/disk/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { candidates, fetchFirst, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { videoPartMsMax } from '../core/limits.ts';
import { joinTakes, runFfmpeg, type Take } from './joinTakes.ts';

/** Saves the top rendition of a file or a recording as one MP4. */
export async function exportVideo(name: string, file: string, flags: PeerFlags): Promise<void> {
  const parent = dirname(resolve(file));
  if (!/\.mp4$/i.test(file)) throw new Exit(2, `Invalid file ${file}. Use a name that ends with .mp4.`);
  if (existsSync(file)) throw new Exit(2, `${file} exists. Remove it, or choose another name.`);
  if (!existsSync(parent)) throw new Exit(2, `There is no folder ${parent}.`);

  const playlist = String(await fetchPart(name, '', flags));
  await runFfmpeg(parent, ['-version']);

  try {
    const folder = mkdtempSync(join(parent, '.selfman-export-'));
    process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

    if (process.stderr.isTTY) console.error(`Exporting ${name} ...`);
    const takes = await download(playlist, folder, (part) => fetchPart(name, part, flags));
    await publish(await joinTakes(folder, takes), file);
  } catch (error) {
    throw error instanceof Exit ? error : new Exit(1, `Nothing was exported: ${(error as Error).message}.`);
  }

  console.log(`Exported ${name} to ${file}.`);
}

async function fetchPart(name: string, part: string, { http, data }: PeerFlags): Promise<Buffer> {
  const urls = candidates(http, data);
  const path = `/tv/${encodeURIComponent(name)}/media?part=${encodeURIComponent(part)}`;
  const response = await fetchFirst(urls, path, 'GET', undefined, deployKeyIn(data), videoPartMsMax);
  if (response === undefined) throw new Exit(3, unreachable(urls, data));
  if (response.status === 404) throw new Exit(1, 'The peer runs a version without tv export. Upgrade it first.');
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  return Buffer.from(await response.arrayBuffer());
}

/** Writes one file for each take of the playlist. */
async function download(
  playlist: string,
  folder: string,
  load: (part: string) => Promise<Buffer>,
): Promise<readonly Take[]> {
  const takes: Take[] = [];

  for (const section of playlist.split('#EXT-X-DISCONTINUITY\n')) {
    const init = /^#EXT-X-MAP:URI="(.+)"$/m.exec(section)?.[1] ?? takes.at(-1)!.init;
    const segments = [...section.matchAll(/^#EXTINF:([\d.]+),\n(.+)$/gm)];
    const file = `${takes.length}.mp4`;

    for (const part of [init, ...segments.map((match) => match[2]!)])
      await appendFile(join(folder, file), await load(part));
    takes.push({ file, init, seconds: segments.reduce((sum, [, seconds]) => sum + Number(seconds), 0) });
  }

  return takes;
}
