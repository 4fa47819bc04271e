import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  needsVideoProcess,
  type PlacedStream,
  type Stream,
  type StreamSnapshot,
  type VideoPeer,
} from '../../../apps/hosting/index.ts';
import { remove } from '../../../apps/runner/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { videoFolders } from '../../../video/server/index.ts';
import { videoMbpsDefault } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';
import type { AppRuntime, HostRunner } from '../runtime/index.ts';
import { publicAddressOf } from './publicAddress.ts';
import { VideoProcess } from './videoProcess.ts';

export interface LocalVideoInit {
  /** The name of this peer. */
  readonly name: string;
  readonly options: Pick<CheckedOptions, 'publicUrl' | 'videoMbps'>;
  readonly runtime: AppRuntime;
  readonly log: Log;
}

/** Runs the video process and the ingress of this peer while streams need them. */
export class LocalVideo {
  readonly #init: LocalVideoInit;
  readonly #runner: HostRunner;
  /** The ids of streams that are being published through this peer. Their files exist before their records. */
  readonly #pending = new Set<string>();
  /** The streams whose secrets were opened last, by id. A new key of the system may arrive after a resealed record. */
  #opened = new Map<string, PlacedStream['stream']>();
  #snapshot: StreamSnapshot | undefined;
  #isOver = false;
  process: VideoProcess | undefined;

  constructor(init: LocalVideoInit, runner: HostRunner) {
    this.#init = init;
    this.#runner = runner;
  }

  /** Undefined until other peers can reach the video process. */
  get report(): VideoPeer | undefined {
    const own = this.process?.report;
    const { ingress, relay, tunnel } = this.#runner.report;
    if (own === undefined || relay === '' || !tunnel) return undefined;
    const { address: _address, hasStun, ...state } = own;
    const { url, stunUrl } = publicAddressOf({ ingress, relay, publicUrl: this.#init.options.publicUrl });
    return { peer: this.#init.name, relay, url, stunUrl: hasStun ? stunUrl : '', ...state };
  }

  /** Returns the folder for the files of a stream. */
  folderOf(id: string): string {
    return join(videoFolders(this.#init.runtime.folder).media, id);
  }

  follow(snapshot: StreamSnapshot): void {
    this.#snapshot = snapshot;
    this.#update();
  }

  /** Keeps the process and the files of a stream without a record, until the result is called. */
  hold(id: string): () => void {
    this.#pending.add(id);
    this.#update();
    return () => this.#pending.delete(id);
  }

  stop(): void {
    this.#isOver = true;
    this.process?.stop();
  }

  #update(): void {
    if (this.#isOver || this.#snapshot === undefined) return;

    const needed = this.#snapshot.streams.filter(({ stream }) => needsVideoProcess(stream));
    if (needed.length + this.#pending.size === 0) return this.#end();

    this.process ??= this.#start();
    this.#runner.routeVideo(this.process.route);

    const streams = needed.flatMap((placed) => this.#open(placed));
    this.#opened = new Map(streams.map(({ stream }) => [stream.id, stream]));

    const { ingress, tunnel = '' } = this.#runner.report;
    const kept = [...this.#pending, ...needed.map(({ stream }) => stream.id)];
    this.process.follow({ kind: 'order', streams, peers: this.#snapshot.peers, kept, ingress, tunnel });
  }

  #open({ stream, placement }: PlacedStream): readonly PlacedStream[] {
    const { seal } = this.#init.runtime;
    const { source, secretKey } = stream;
    const known = this.#opened.get(stream.id);
    if (known !== undefined) {
      const present = source.kind === 'file' ? source : known.source;
      return [{ stream: { ...stream, source: present, secretKey: known.secretKey }, placement }];
    }
    if (!seal.canOpen(secretKey)) return [];

    return [{ stream: { ...stream, source: this.#openSource(source), secretKey: seal.open(secretKey) }, placement }];
  }

  #openSource(source: Stream['source']): Stream['source'] {
    const { seal } = this.#init.runtime;
    if (source.kind === 'srt') return { ...source, passphrase: seal.open(source.passphrase) };
    return source.kind === 'url' ? { ...source, url: seal.open(source.url) } : source;
  }

  #start(): VideoProcess {
    const { name, options, runtime, log } = this.#init;
    const budgetBytesPerSecond = ((options.videoMbps ?? videoMbpsDefault) * 1e6) / 8;
    return new VideoProcess(
      { peer: name, apps: runtime.folder, isSecured: runtime.isSecured, budgetBytesPerSecond },
      { onChange: () => this.#update(), warn: (problem) => log.note('warn', 'video', () => problem) },
    );
  }

  /** Also deletes the files of streams that were removed while this peer was down. */
  #end(): void {
    if (this.process !== undefined) this.#runner.routeVideo(undefined);
    this.process?.stop();
    this.process = undefined;
    this.#opened.clear();
    const { media } = videoFolders(this.#init.runtime.folder);
    if (existsSync(media)) for (const name of readdirSync(media)) void remove(join(media, name));
  }
}
