import { randomBytes } from 'node:crypto';
import {
  type FileSource,
  fileCopies,
  type Stream,
  type StreamPeer,
  streamsMax,
  videoPeersKnownMs,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import type {
  EncoderAccess,
  PublishRequest,
  StreamDetails,
  StreamLink,
  StreamReport,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { linkToken, missingFfmpegOn, nodeCryptography } from '../../../video/server/index.ts';
import { hexOf, keyBytes } from '../../../video/stream/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { copyBytesPerSecondMin, endMsMax, lateVideoPeerMsMax, publishMsMax } from '../core/limits.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { poll } from '../core/timeLimit.ts';
import { encoderAccessOf } from './encoderAccess.ts';
import type { LocalVideo } from './localVideo.ts';
import { endOutcome, publishOutcome } from './publishOutcome.ts';
import { changedDetails } from './streamDetails.ts';
import { streamReport } from './streamReports.ts';
import type { Uploads } from './uploads.ts';

const { streams, streamPlacements } = systemRecords;
const noHost = 'this peer has no ingress. Publish through another one';
const unknown = (name: string): string => `there is no stream ${name}. selfman tv list shows them`;
const notPrivate = (name: string): string => `the stream ${name} is public. Publish it with --private to use links`;
const noEventLevel = `SRT, recordings, tv end, private streams, sites, titles and captions need feature level ${levelFor.videoEvents}. Upgrade all peers first`;
const newLinkSeries = (): string => randomBytes(8).toString('hex');

export interface StreamAdminHost {
  readonly name: string;
  readonly root: Root;
  readonly seal: SecretSeal;
  readonly peer: StreamPeer;
  /** Missing if this peer runs no applications. */
  readonly local: { readonly video: LocalVideo; readonly uploads: Uploads } | undefined;
  /** Resolves after a pass that began after the call. */
  reconcile(): Promise<void>;
}

/** The operations of operators on streams. Each failure is a reason. */
export class StreamAdmin {
  readonly #host: StreamAdminHost;

  constructor(host: StreamAdminHost) {
    this.#host = host;
  }

  async list(): Promise<Result<readonly StreamReport[], string>> {
    const { root, peer, name } = this.#host;
    const [found] = await Promise.all([root.records.list(streams), this.#host.reconcile()]);
    if (!found.ok) return failure(unreachable);
    return success(peer.snapshot.streams.map((placed) => streamReport(placed, peer.snapshot.peers, name)));
  }

  /** Stores a part of a file. The first one fails if the stream could not be published. */
  async upload(name: string, id: string, offset: number, part: Uint8Array): Promise<Result<unknown, string>> {
    const obstacle = offset === 0 ? (await this.#obstacleOf(name)) || missingFfmpegOn(this.#host.name) : '';
    return obstacle === ''
      ? (this.#host.local?.uploads.append(id, offset, part) ?? failure(noHost))
      : failure(obstacle);
  }

  /** Resolves when all peers serve the stream, and a file has its copies. A stream that does not start is removed. */
  async publish(name: string, request: PublishRequest, left: AbortSignal): Promise<Result<StreamReport, string>> {
    const obstacle = await this.#obstacleOf(name);
    if (obstacle !== '') return failure(obstacle);

    const settings = await this.#settingsOf(request);
    if (!settings.ok) return settings;

    const id = randomBytes(8).toString('hex');
    const release = this.#host.local!.video.hold(id);
    try {
      const stream = await this.#create(name, id, request, left);
      if (!stream.ok) return stream;

      const stored = await this.#store({ ...stream.value, ...settings.value });
      if (!stored.ok) return stored;

      const started = await this.#untilServed(stream.value);
      if (!started.ok) await this.remove(name, id);
      return started.ok && stream.notes ? success({ ...started.value, notes: stream.notes }) : started;
    } finally {
      await this.#host.reconcile();
      release();
    }
  }

  /** Publishes a stream of a backup, unless the system has it. `fill` writes its files into a folder, or throws. */
  async restore(
    saved: Stream,
    fill: (folder: string, source: FileSource) => Promise<void>,
  ): Promise<Result<unknown, string>> {
    // The backup may be older than a revocation.
    const stream = saved.linkSeries === undefined ? saved : { ...saved, linkSeries: newLinkSeries() };
    const known = await this.#host.root.records.get(streams.at(stream.name));
    if (!known.ok || known.value?.id === stream.id) return known;
    if (stream.sites !== undefined && !(await reachesLevel(this.#host.root, levelFor.videoEvents)))
      return failure(noEventLevel);
    if (stream.source.kind !== 'file') return this.#store(stream);

    const obstacle = await this.#obstacleOf(stream.name);
    if (obstacle !== '') return failure(obstacle);

    const { video } = this.#host.local!;
    const release = video.hold(stream.id);
    try {
      await fill(video.folderOf(stream.id), stream.source);
      const stored = await this.#store(stream);
      return stored.ok ? await this.#untilServed(stream) : stored;
    } catch (error) {
      return failure((error as Error).message);
    } finally {
      await this.#host.reconcile();
      release();
    }
  }

  async setStopped(name: string, isStopped: boolean): Promise<Result<unknown, string>> {
    const done = await this.#host.root.records.transact(async (tx) => {
      const stream = await tx.get(streams.at(name));
      if (stream === undefined) return failure(unknown(name));
      if (!isStopped && !stream.isStopped && stream.isEnded)
        return failure(`the stream ${name} has ended. Publish a new one`);

      // The next ingest needs a new epoch, even if the manager never sees the stop.
      const placement = isStopped ? await tx.get(streamPlacements.at(name)) : undefined;
      if (placement !== undefined) tx.put(streamPlacements.at(name), { ...placement, ingest: '', ingestBootId: '' });
      return success(tx.put(streams.at(name), { ...stream, isStopped }));
    });
    await this.#host.reconcile();
    return done.ok ? done.value : done;
  }

  /** Ends a live stream for good. Resolves when its recording plays. */
  async end(name: string): Promise<Result<StreamReport, string>> {
    const { root, peer, name: self } = this.#host;
    if (!(await reachesLevel(root, levelFor.videoEvents))) return failure(noEventLevel);

    const changed = await this.#change(name, async ({ source, isEnded }) =>
      source.kind === 'file' && !isEnded ? failure(`${name} is a file, not a live stream`) : success({ isEnded: true }),
    );
    if (!changed.ok) return changed;

    const outcome = await poll(async () => {
      // A peer without an ingress runs no passes of its own.
      if (this.#host.local === undefined) await this.#host.reconcile();
      return endOutcome(name, peer.snapshot, self);
    }, endMsMax);
    return (
      outcome ??
      failure('the stream has ended, but its recording is not complete yet. The peers keep trying: see selfman tv list')
    );
  }

  /** Reads a part of a file or a recording, also of a stopped or private one. */
  async readMedia(name: string, resource: string): Promise<Result<ArrayBuffer, string>> {
    const found = await this.#host.root.records.get(streams.at(name));
    if (!found.ok) return found;
    if (found.value === undefined) return failure(unknown(name));

    const { id, source, isRecorded } = found.value;
    if (source.kind !== 'file')
      return failure(
        isRecorded ? `its recording is not complete. First run: selfman tv end ${name}` : 'it has no recording',
      );

    return (
      this.#host.local?.video.process?.read(id, resource) ??
      failure('this peer serves no video. Choose another one with --http')
    );
  }

  async encoderAccess(name: string): Promise<Result<EncoderAccess, string>> {
    const { root, seal, peer } = this.#host;
    const found = await root.records.get(streams.at(name));
    if (!found.ok) return found;
    if (found.value === undefined) return failure(unknown(name));

    const { id, source, isEnded } = found.value;
    if (isEnded) return failure(`the stream ${name} has ended`);
    if (source.kind !== 'srt') return failure(`the stream ${name} was not published with --listen srt://`);
    if (!seal.canOpen(source.passphrase)) return failure('this peer cannot open the passphrase yet. Try again');

    await this.#host.reconcile();
    return success(encoderAccessOf(id, source.address, seal.open(source.passphrase), peer.snapshot.peers));
  }

  /** Issues a link to a private stream. Nothing is stored. */
  async link(name: string, lifeMs: number): Promise<Result<StreamLink, string>> {
    const { root, seal, peer } = this.#host;
    const found = await root.records.get(streams.at(name));
    if (!found.ok) return found;

    const stream = found.value;
    if (stream === undefined) return failure(unknown(name));
    if (stream.linkSeries === undefined) return failure(notPrivate(name));
    if (!seal.canOpen(stream.secretKey)) return failure('this peer cannot open the key of the stream yet. Try again');

    await this.#host.reconcile();
    const placed = peer.snapshot.streams.find((one) => one.stream.id === stream.id);
    const page = placed && streamReport(placed, peer.snapshot.peers, this.#host.name).urls[0];

    const expiresAtMs = Date.now() + lifeMs;
    const token = linkToken({ ...stream, secretKey: seal.open(stream.secretKey) }, expiresAtMs);
    return success({ url: page ? `${page.url}~${token}` : null, stream: `${name}~${token}`, expiresAtMs });
  }

  revokeLinks(name: string): Promise<Result<unknown, string>> {
    return this.#change(name, async ({ linkSeries }) =>
      linkSeries === undefined ? failure(notPrivate(name)) : success({ linkSeries: newLinkSeries() }),
    );
  }

  async setDetails(name: string, details: StreamDetails): Promise<Result<unknown, string>> {
    if (!(await reachesLevel(this.#host.root, levelFor.videoEvents))) return failure(noEventLevel);
    return this.#change(name, (stream) => changedDetails(stream, details));
  }

  /** With `id`, a later stream with the same name stays. */
  async remove(name: string, id?: string): Promise<Result<unknown, string>> {
    const done = await this.#host.root.records.transact(async (tx) => {
      const stream = await tx.get(streams.at(name));
      if (stream === undefined || (id ?? stream.id) !== stream.id) return failure(unknown(name));
      tx.delete(streamPlacements.at(name));
      return success(tx.delete(streams.at(name)));
    });
    await this.#host.reconcile();
    return done.ok ? done.value : done;
  }

  async #change(
    name: string,
    changeOf: (stream: Stream) => Promise<Result<Partial<Stream>, string>>,
  ): Promise<Result<unknown, string>> {
    const done = await this.#host.root.records.transact(async (tx) => {
      const stream = await tx.get(streams.at(name));
      if (stream === undefined) return failure(unknown(name));

      const change = await changeOf(stream);
      return change.ok ? success(tx.put(streams.at(name), { ...stream, ...change.value })) : change;
    });
    await this.#host.reconcile();
    return done.ok ? done.value : done;
  }

  /** Returns the fields of a new stream that older peers would ignore. */
  async #settingsOf(request: PublishRequest): Promise<Result<Partial<Stream>, string>> {
    const { root } = this.#host;
    const { source, isPrivate, isRecorded, sites = [], title, captions = [] } = request;
    if (isRecorded && source.kind === 'file') return failure('only a live stream can be recorded');

    const isPlain =
      !isRecorded && source.kind !== 'srt' && !isPrivate && !title && sites.length + captions.length === 0;
    if (isPlain) return success((await root.state()).versions.level >= levelFor.videoEvents ? { sites } : {});
    if (!(await reachesLevel(root, levelFor.videoEvents))) return failure(noEventLevel);

    const details = await changedDetails({ source }, request);
    return details.ok
      ? success({
          ...details.value,
          sites,
          ...(isRecorded && { isRecorded }),
          ...(isPrivate && { linkSeries: newLinkSeries() }),
        })
      : details;
  }

  /** Returns why a stream with this name cannot be published; empty if it can. */
  async #obstacleOf(name: string): Promise<string> {
    const { root, local } = this.#host;
    if (local === undefined) return noHost;

    if (!(await reachesLevel(root, levelFor.video)))
      return `video needs feature level ${levelFor.video}, and a peer still runs an older version. Upgrade all peers first`;

    const found = await root.records.list(streams);
    return found.ok ? conflictOf(name, found.value) : unreachable;
  }

  async #create(
    name: string,
    id: string,
    { source: requested, heights = [], share = 'all' }: PublishRequest,
    left: AbortSignal,
  ): Promise<Result<Stream, string> & Pick<StreamReport, 'notes'>> {
    const { seal, local } = this.#host;
    const key = randomBytes(keyBytes);
    const keys = { publicKey: hexOf(nodeCryptography.publicKeyOf(key)), secretKey: seal.seal(hexOf(key)) };
    const of = (source: Stream['source']): Result<Stream, string> =>
      success({ name, id, source, heights, share, ...keys, isStopped: false });
    if (requested.kind === 'test') return of(requested);
    if (requested.kind === 'url') return of({ kind: 'url', url: seal.seal(requested.url) });
    if (requested.kind === 'srt') return of({ ...requested, passphrase: seal.seal(randomBytes(16).toString('hex')) });
    if (requested.kind === 'listen') return of({ ...requested, peer: this.#host.name });

    const { video, uploads } = local!;
    let notes: readonly string[] = [];
    const converted = await uploads.consume<FileSource>(requested.upload, async (path) => {
      await this.#host.reconcile();
      const process = await poll(() => video.process?.report && video.process, publishMsMax);
      if (process === undefined || left.aborted) return failure('the video process of this peer does not start');

      const result = await process.convert({ id, path, heights, secretKey: hexOf(key) }, left);
      notes = result.notes ?? [];
      return result;
    });

    return converted.ok ? { ...of(converted.value), notes } : converted;
  }

  async #store(stream: Stream): Promise<Result<unknown, string>> {
    const done = await this.#host.root.records.transact(async (tx) => {
      const conflict = conflictOf(stream.name, await tx.list(streams));
      return conflict === '' ? success(tx.put(streams.at(stream.name), stream)) : failure(conflict);
    });
    await this.#host.reconcile();
    return done.ok ? done.value : done;
  }

  async #untilServed({ id, source, isRecorded }: Stream): Promise<Result<StreamReport, string>> {
    const { peer, name } = this.#host;
    const limitMs = publishMsMax + (source.kind === 'file' ? (1_000 * source.bytes) / copyBytesPerSecondMin : 0);
    await poll(() => peer.isComplete || undefined, videoPeersKnownMs);
    // On a busy machine a peer may report later, and would be missing from the copies or from the lines for OBS.
    const hasEnoughPeers = (): boolean => peer.isComplete || peer.snapshot.peers.length >= fileCopies;
    const needsOthers = source.kind === 'file' || source.kind === 'srt' || isRecorded;
    if (needsOthers) await poll(() => hasEnoughPeers() || undefined, lateVideoPeerMsMax);

    // It may also be the only one with ffmpeg.
    const hasEncoder = (): boolean =>
      peer.isComplete || peer.snapshot.peers.some(({ ffmpegProblem }) => ffmpegProblem === '');
    if (source.kind !== 'file') await poll(() => hasEncoder() || undefined, lateVideoPeerMsMax);

    const outcome = (isLate: boolean): Result<StreamReport, string> | undefined =>
      publishOutcome(id, peer.snapshot, name, isLate);
    const late = 'the peers did not serve it in time. Check selfman status';
    return (await poll(() => outcome(false), limitMs)) ?? outcome(true) ?? failure(late);
  }
}

/** A new stream may replace a stopped or ended one that has no files. */
function conflictOf(name: string, all: ReadonlyMap<string, Stream>): string {
  const known = all.get(name);
  if (known === undefined)
    return all.size < streamsMax ? '' : `a system has at most ${streamsMax} streams. Remove one first`;
  if ((known.isStopped || known.isEnded) && !known.isRecorded && known.source.kind !== 'file') return '';
  return `the stream ${name} exists. Choose another name with --name, or run: selfman tv remove ${name}`;
}
