import { join } from 'node:path';
import { parse } from '../../src/foundation/base/index.ts';
import type { StreamReport } from '../../src/management/httpApi/index.ts';
import {
  type Announcement,
  announcementPage,
  readAnnouncement,
  type StreamInfo,
  streamPaths,
} from '../../src/video/stream/index.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { type Outcome, outcomeOf, Processes, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

/** Peers with an ingress each, and the commands for their streams. */
export class VideoPeers {
  readonly processes: Processes;

  constructor(processes: Processes) {
    this.processes = processes;
  }

  /** `words` are added to the command line of each peer. */
  static async start(
    count = 3,
    words: readonly string[] = [],
    environment: Readonly<Record<string, string>> = {},
    host = '127.0.0.1',
  ): Promise<VideoPeers> {
    const processes = await Processes.start(count, ['--ingress', `${host}:0`, ...words], environment);
    await processes.untilWhole(count < 3 ? 1 : 3);
    return new VideoPeers(processes);
  }

  get running(): readonly PeerProcess[] {
    return this.processes.peers.filter(({ isRunning, isPaused }) => isRunning && !isPaused);
  }

  peer(name: string): PeerProcess {
    return this.processes.peers.find((one) => one.name === name)!;
  }

  stop(): Promise<void> {
    return this.processes.stop();
  }

  /** Runs a command of selfman, whatever its exit code is. */
  selfman(...words: string[]): Promise<Outcome> {
    return outcomeOf(process.execPath, [program, ...words, '--data', this.processes.folder]);
  }

  /** Runs `selfman tv` and returns its output. Throws if it fails. */
  async tv(...words: string[]): Promise<string> {
    const { code, out, errors } = await this.selfman('tv', ...words);
    if (code !== 0) throw new Error(`selfman tv ${words.join(' ')}: ${errors}`);
    return out;
  }

  /** Waits until a running peer reports the stream, and the report passes the check. */
  stream(name: string, isAwaited: (report: StreamReport) => boolean = () => true): Promise<StreamReport> {
    return until(`the stream ${name} with ${isAwaited}`, async () => {
      const response = await fetch(`http://${this.running[0]!.http}/tv`);
      const all = response.ok ? ((await response.json()) as StreamReport[]) : [];
      return all.find((report) => report.name === name && isAwaited(report));
    });
  }

  /** Returns the URL of a stream's page on each running peer. */
  async urls(name: string): Promise<readonly string[]> {
    const running = this.running.map((one) => one.name);
    const isWhole = ({ urls }: StreamReport): boolean => running.every((one) => urls.some(({ peer }) => peer === one));
    const { urls } = await this.stream(name, isWhole);
    return running.map((one) => urls.find(({ peer }) => peer === one)!.url);
  }

  /** Returns the bytes that the running peers have sent to the viewers of a stream up to now. */
  async originBytes(name: string): Promise<number> {
    const pattern = new RegExp(`^selfman_video_origin_bytes_total\\{stream="${name}"\\} (\\d+)$`, 'm');
    const texts = await Promise.all(
      this.running.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()),
    );
    return texts.reduce((sum, text) => sum + Number(pattern.exec(text)?.[1] ?? 0), 0);
  }
}

/** Returns a resource of the stream whose page is at `url`. Throws for an error status. */
export async function resourceOf(url: string, path: string): Promise<Buffer> {
  const response = await fetch(`${url}/${path}`);
  if (!response.ok) throw new Error(`${url}/${path}: ${response.status} ${await response.text()}`);
  return Buffer.from(await response.arrayBuffer());
}

export async function infoOf(url: string): Promise<StreamInfo> {
  return JSON.parse(String(await resourceOf(url, streamPaths.info)));
}

export async function announcementsOf(url: string, rendition = 0, from = 0): Promise<readonly Announcement[]> {
  const page = parse(announcementPage, await resourceOf(url, streamPaths.announcements(rendition, from)));
  if (!page.ok) throw new Error(`${url} sent malformed announcements`);
  return page.value.map((signed) => readAnnouncement(signed)!);
}
