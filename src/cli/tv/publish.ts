import { randomBytes } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { parse } from 'node:path';
import { levelFor } from '../../foundation/base/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { type PublishRequest, type StreamReport, uploadPartBytes } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { linesOf } from '../connection/deployLines.ts';
import { fetchText, lastAnswering, noResponseError, type PeerFlags, urlOf } from '../connection/httpClient.ts';
import { checkLevel } from '../connection/levelCheck.ts';
import { fetchPeer } from '../connection/peerLogin.ts';
import { Exit } from '../core/exit.ts';
import { type DetailFlags, detailsOf } from './details.ts';
import { printEncoderLines } from './encoder.ts';

const srtScheme = 'srt://';

interface PublishFlags extends PeerFlags, DetailFlags {
  readonly private?: boolean;
  readonly sites?: PublishRequest['sites'];
  readonly record?: boolean;
  readonly test?: boolean;
  readonly listen?: string;
  readonly name?: string;
  readonly renditions?: readonly number[];
  readonly share: NonNullable<PublishRequest['share']>;
}

/** Sends a PUT for the stream to the chosen peer. `path` follows the name of the stream. */
type Put = (path: string, body: Uint8Array) => Promise<Response>;

/** Publishes a stream, and waits until viewers can watch it. */
export async function publish(given: string | undefined, flags: PublishFlags): Promise<void> {
  const { test, listen, renditions: heights = [], share, private: isPrivate, record: isRecorded, sites } = flags;
  if ([given, test, listen].filter((one) => one !== undefined).length !== 1)
    throw new Exit(2, 'Give one source: a file, the URL of an HLS or RTMP source, --test or --listen.');

  const file = given === undefined || /^[a-z][a-z0-9+.-]*:\/\//i.test(given) ? undefined : checkedFile(given);
  if (isRecorded && file !== undefined) throw new Exit(2, 'Only a live stream can be recorded. Leave out --record.');

  const name = flags.name ?? (file === undefined ? (test ? 'test' : 'live') : nameOfFile(file));
  const details = detailsOf(flags);
  // An older peer would ignore these fields, and publish the stream for everyone.
  if (isPrivate || sites || details)
    await checkLevel(
      '--private, --sites, --title or --captions',
      levelFor.videoEvents,
      'the current version',
      flags,
      'published',
    );

  if (isRecorded || listen?.startsWith(srtScheme))
    await checkLevel('--record or SRT', levelFor.videoEvents, 'the current version', flags, 'published');

  const put = await connect(name, flags);
  const source = await sourceOf(given, file, flags, put);
  const request: PublishRequest = { source, heights, share, isPrivate, isRecorded, sites, ...details };

  for await (const line of linesOf(await put('', Buffer.from(JSON.stringify(request))))) {
    if (line.kind === 'error') throw new Exit(1, `Nothing was published: ${line.error}.`);
    if (line.kind !== 'stream') continue;

    console.log(summaryOf(line.stream, listen));
    if (source.kind === 'srt') await printEncoderLines(name, flags);
    return;
  }

  throw new Exit(1, 'The peer stopped before it was done. selfman tv list shows whether the stream exists.');
}

function checkedFile(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new Exit(2, `There is no file ${path}.`);
  if (!stats.isFile() || stats.size === 0) throw new Exit(2, `${path} is empty, or is not a file.`);
  return path;
}

function nameOfFile(path: string): string {
  const words = parse(path)
    .name.toLowerCase()
    .normalize('NFKD')
    .replace(/\p{Mark}/gu, '')
    .match(/[a-z0-9]+/g);
  return (words?.join('-') ?? 'video').slice(0, 63).replace(/-$/, '');
}

/** All parts of a file go to one peer. */
async function connect(name: string, flags: PeerFlags): Promise<Put> {
  await (await fetchText('/status', flags)).arrayBuffer();
  const url = flags.http === undefined ? lastAnswering()! : urlOf(flags.http);
  const headers = deployKeyIn(flags.data);
  return async (path, body) => {
    const address = `${url}/tv/${encodeURIComponent(name)}${path}`;
    const response = await fetchPeer(address, { method: 'PUT', headers, body }).catch(() => undefined);
    if (response === undefined) throw noResponseError(url);
    if (response.status === 404)
      throw new Exit(1, `The peer at ${url} runs a version without video. Upgrade all peers first.`);
    if (!response.ok) throw new Exit(response.status === 400 ? 2 : 1, await refusalIn(response));
    return response;
  };
}

async function sourceOf(
  given: string | undefined,
  file: string | undefined,
  { listen }: PublishFlags,
  put: Put,
): Promise<PublishRequest['source']> {
  if (listen?.startsWith(srtScheme)) return { kind: 'srt', address: listen.slice(srtScheme.length) };
  if (listen !== undefined) return { kind: 'listen', address: listen };
  if (file === undefined) return given === undefined ? { kind: 'test' } : { kind: 'url', url: given };

  const upload = randomBytes(16).toString('hex');
  let offset = 0;
  for await (const part of createReadStream(file, { highWaterMark: uploadPartBytes }) as AsyncIterable<Buffer>) {
    await put(`/upload?id=${upload}&offset=${offset}`, part);
    offset += part.length;
  }

  if (process.stderr.isTTY) console.error(`Converting ${file} ...`);
  return { kind: 'file', upload };
}

export function summaryOf(
  { name, source, durationMs, copies, ingest, urls, isPrivate, recording, notes = [] }: StreamReport,
  listen?: string,
): string {
  const seconds = Math.round(durationMs / 1_000);
  const length = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
  const pushed = source === 'srt' ? 'waiting for an encoder' : `send RTMP to rtmp://${listen}/live on ${ingest}`;
  const live = listen === undefined ? `live, ingest on ${ingest}` : pushed;
  const watch = urls[0]?.url ?? 'no peer has an open ingress. Check their option --ingress';
  const access = isPrivate ? `Private. Get a link with: selfman tv link ${name} --expires 4h` : `Watch: ${watch}`;
  const state = `${name}: ${source === 'file' ? `${length}, stored on ${copies.join(', ')}` : live}`;
  const recorded = recording
    ? [`Recorded on ${recording.peers.join(', ') || 'no peer'} until: selfman tv end ${name}`]
    : [];

  return [state, ...notes, ...recorded, access].join('\n');
}
