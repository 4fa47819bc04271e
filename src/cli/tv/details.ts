import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { captionBytesMax, type StreamDetails } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';

export interface DetailFlags {
  readonly title?: string;
  readonly captions?: readonly string[];
  readonly removeCaptions?: readonly string[];
}

/** Returns undefined if the flags change nothing. */
export function detailsOf({ title, captions = [], removeCaptions = [] }: DetailFlags): StreamDetails | undefined {
  const changes = [...captions.map(readCaptions), ...removeCaptions.map((language) => ({ language, text: null }))];
  return title === undefined && changes.length === 0 ? undefined : { title, captions: changes };
}

export async function setDetails(name: string, flags: PeerFlags & DetailFlags): Promise<void> {
  const details = detailsOf(flags);
  if (details === undefined) throw new Exit(2, 'Give --title, --captions or --remove-captions.');

  const body = Buffer.from(JSON.stringify(details));
  await fetchText(`/tv/${encodeURIComponent(name)}/details`, flags, 'PUT', body, deployKeyIn(flags.data));
  console.log(`Changed ${name}.`);
}

/** Reads `LANGUAGE=FILE` or `NAME.LANGUAGE.vtt`. The language of any other file is undetermined. */
function readCaptions(given: string): { language: string; text: string } {
  const [, stated, path = given] = /^([\w-]+)=(.+)$/.exec(given) ?? [];
  const language = stated ?? /\.([a-z]{2}(?:-\w{2,4})?)\.vtt$/i.exec(path)?.[1] ?? 'und';

  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) throw new Exit(2, `There is no file ${path}.`);
  if (stats.size > captionBytesMax)
    throw new Exit(2, `${path} is too large. Captions have at most ${captionBytesMax} bytes.`);

  const content = readFileSync(path);
  if (!isUtf8(content)) throw new Exit(2, `${path} is not UTF-8. Save it in that encoding.`);
  return { language, text: content.toString() };
}
