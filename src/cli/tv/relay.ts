import { type HeadlessOptions, startHeadless } from '../../video/native/index.ts';
import type { Playback } from '../../video/playback/index.ts';
import { Exit } from '../exit.ts';
import { size } from '../format.ts';

interface RelayFlags extends Pick<HeadlessOptions, 'rendition' | 'bind'> {
  readonly json?: boolean;
}

/** Time between two lines of output. */
const lineMs = 5_000;

/** Watches a stream without a screen and passes it on, until a signal arrives. A file stays available to others. */
export async function relay(url: string, { json, ...options }: RelayFlags): Promise<void> {
  if (!URL.canParse(url) || !/^https?:/.test(url))
    throw new Exit(
      2,
      `Invalid URL ${url}. Use the address of a stream's page, such as http://127.0.0.1:8080/.tv/test.`,
    );

  const started = await startHeadless(new URL(url), options);
  if (!started.ok) throw new Exit(1, started.error);

  const { info, playback } = started.value;
  if (!json) console.log(`Relaying ${info.name}. Stop with Ctrl-C.`);

  const print = (): void => console.log(json ? JSON.stringify(figuresOf(playback)) : lineOf(playback));
  setInterval(print, lineMs);
  await new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, resolve);
  });

  print();
  playback.stop();
  // The threads of libdatachannel would keep the process alive. The pause lets the connections close.
  setTimeout(() => process.exit(0), 100);
}

function figuresOf({ viewer, stalls, stalledMs }: Playback) {
  return { ...viewer.stats, stalls, stalledMs: Math.round(stalledMs) };
}

function lineOf(playback: Playback): string {
  const { originBytes, siteBytes, remoteBytes, uploadedBytes, neighbours, stalls } = figuresOf(playback);
  const received = `${size(originBytes)} from the server, ${size(siteBytes + remoteBytes)} from viewers`;
  return `${received}, ${size(uploadedBytes)} sent; connected viewers: ${neighbours}, stalls: ${stalls}`;
}
