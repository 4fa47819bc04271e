import { setTimeout as delay } from 'node:timers/promises';
import { fetchStatus, streamUrlOf } from '../../video/client/index.ts';
import { type HeadlessOptions, startHeadless } from '../../video/native/index.ts';
import type { Playback } from '../../video/playback/index.ts';
import { Exit } from '../core/exit.ts';
import { size } from '../core/format.ts';

interface RelayFlags extends Pick<HeadlessOptions, 'rendition' | 'bind'> {
  readonly json?: boolean;
}

interface End {
  readonly message: string;
  readonly exitCode: number;
}

/** Time between two lines of output, and between two requests for the status. */
const lineMs = 5_000;
const statusMs = 10_000;

/** Watches a stream without a screen and passes it on, until its end or a signal. A file stays available to others. */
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
  const end = await new Promise<End | undefined>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve(undefined));
    void untilOver(streamUrlOf(new URL(url)), info.isLive).then(resolve);
  });

  print();
  if (end !== undefined) console.error(end.message);
  playback.stop();

  // The threads of libdatachannel would keep the process alive. The pause lets the connections close.
  setTimeout(() => process.exit(end?.exitCode ?? 0), 100);
}

/** Resolves when a live stream has ended, or the link has. A stream that is stopped or unreachable may return. */
async function untilOver(streamUrl: URL, isLive: boolean): Promise<End> {
  for (;;) {
    await delay(statusMs);
    const status = await fetchStatus(streamUrl);

    if (!status.ok && status.error.status === 403) return { message: status.error.message, exitCode: 1 };
    if (status.ok && isLive && status.value.phase === 'ended') return { message: 'The stream has ended.', exitCode: 0 };
  }
}

function figuresOf({ viewer, stalls, stalledMs }: Playback) {
  return { ...viewer.stats, stalls, stalledMs: Math.round(stalledMs) };
}

function lineOf(playback: Playback): string {
  const { originBytes, siteBytes, remoteBytes, uploadedBytes, neighbours, stalls } = figuresOf(playback);
  const received = `${size(originBytes)} from the server, ${size(siteBytes + remoteBytes)} from viewers`;
  return `${received}, ${size(uploadedBytes)} sent; connected viewers: ${neighbours}, stalls: ${stalls}`;
}
