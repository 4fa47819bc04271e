import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { peerPathPrefix, tokenHeader, type VideoRoute } from '../../../apps/runner/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type {
  Conversion,
  Converted,
  VideoCommand,
  VideoMessage,
  VideoOrder,
  VideoReport,
  VideoSettings,
} from '../../../video/server/index.ts';
import { videoCountersMsMax, videoRestartMs } from '../core/limits.ts';
import { withTimeLimit } from '../core/timeLimit.ts';

const program = fileURLToPath(new URL('../../../video/server/main.js', import.meta.url));

export interface VideoProcessHost {
  /** The process has started or ended. */
  onChange(): void;
  warn(problem: string): void;
}

/** The process that serves the streams of this peer. It is started again if it ends. */
export class VideoProcess {
  readonly #settings: VideoSettings;
  readonly #host: VideoProcessHost;
  /** The receivers of replies, by the id of the request. They get undefined if the process ends. */
  readonly #requests = new Map<string, (reply: VideoMessage | undefined) => void>();
  #process: ChildProcess;
  #order: VideoOrder | undefined;
  #isOver = false;
  /** Undefined while the process starts. */
  report: VideoReport | undefined;
  route = newRoute();

  constructor(settings: VideoSettings, host: VideoProcessHost) {
    this.#settings = settings;
    this.#host = host;
    this.#process = this.#start();
  }

  follow(order: VideoOrder): void {
    if (JSON.stringify(order) === JSON.stringify(this.#order)) return;
    this.#order = order;
    if (this.report !== undefined) this.#send(order);
  }

  /** Updates `report`, unless the process is too busy to reply. */
  async refresh(): Promise<void> {
    if (this.report === undefined) return;
    const id = randomBytes(8).toString('hex');
    await withTimeLimit(this.#request({ kind: 'measure', id }), videoCountersMsMax);
    this.#requests.delete(id);
  }

  /** Converts an uploaded file. The failure is a reason. */
  async convert(conversion: Conversion, left: AbortSignal): Promise<Converted> {
    left.addEventListener('abort', () => this.#send({ kind: 'cancel', id: conversion.id }));
    const reply = await this.#request({ kind: 'convert', ...conversion });
    return reply?.kind === 'converted' ? reply.result : failure('the video process has ended. Try again');
  }

  /** Reads a part of the file with this id for an export. The failure is a reason. */
  async read(id: string, resource: string): Promise<Result<ArrayBuffer, string>> {
    const { address, token } = this.route;
    if (address === '') return failure('the video process of this peer is starting. Try again');

    try {
      const response = await fetch(`http://${address}${peerPathPrefix}${id}/${resource}`, {
        headers: { [tokenHeader]: token },
      });
      return response.ok ? success(await response.arrayBuffer()) : failure('no running peer has this part of it');
    } catch {
      return failure('the video process has ended. Try again');
    }
  }

  stop(): void {
    this.#isOver = true;
    if (this.#process.connected) this.#process.disconnect();
  }

  #request(command: VideoCommand & { readonly id: string }): Promise<VideoMessage | undefined> {
    if (!this.#process.connected) return Promise.resolve(undefined);
    this.#send(command);
    return new Promise((resolve) => this.#requests.set(command.id, resolve));
  }

  #send(command: VideoCommand): void {
    // A failed write means that the process has ended, which `exit` reports.
    if (this.#process.connected) this.#process.send(command, () => undefined);
  }

  #start(): ChildProcess {
    // Every user can read the arguments of a process. The variables of the peer may hold its secrets.
    const env = { PATH: process.env['PATH'], SELFMAN_VIDEO_TOKEN: this.route.token };
    const words = [JSON.stringify(this.#settings)];
    const child = fork(program, words, { env, stdio: ['ignore', 'ignore', 'inherit', 'ipc'], execArgv: [] });
    child.on('message', (message: VideoMessage) => this.#onMessage(message));
    child.on('error', () => child.pid === undefined && this.#onEnd('it cannot start'));
    child.once('exit', (code, signal) => this.#onEnd(signal ?? `exit code ${code}`));
    return child;
  }

  #onMessage(message: VideoMessage): void {
    if (message.kind === 'report') this.report = message.report;
    if (message.kind === 'report' && this.route.address === '') {
      this.route = { ...this.route, address: message.report.address };
      if (this.#order !== undefined) this.#send(this.#order);
      this.#host.onChange();
    }
    this.#requests.get(message.id)?.(message);
    this.#requests.delete(message.id);
  }

  #onEnd(how: string): void {
    for (const reply of this.#requests.values()) reply(undefined);
    this.#requests.clear();
    if (this.#isOver) return;

    this.#host.warn(`the video process ended (${how}), and starts again`);
    // A process that fails at its start is retried less often.
    const pauseMs = this.report === undefined ? 10 * videoRestartMs : videoRestartMs;
    this.report = undefined;
    this.route = newRoute();
    this.#host.onChange();

    setTimeout(() => {
      if (!this.#isOver) this.#process = this.#start();
    }, pauseMs).unref();
  }
}

function newRoute(): VideoRoute {
  return { address: '', token: randomBytes(24).toString('hex') };
}
