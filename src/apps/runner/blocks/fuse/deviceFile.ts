import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, read, writevSync } from 'node:fs';
import { constants } from 'node:os';
import { attempt, type Bytes } from '../../../../foundation/base/index.ts';
import type { Change, Device, Range } from '../../../volume/index.ts';
import { openBytesMax, openRequestsMax, transferBytesMax } from '../limits.ts';
import type { LostSectors } from '../lostSectors.ts';
import {
  type FuseRequest,
  fileMode,
  noBytes,
  parseRequest,
  replyHeader,
  requestBytesMax,
  writtenReply,
} from './fuseMessages.ts';

/** The options of a mount whose connection is descriptor 3. */
export const fuseOptions = `fd=3,rootmode=${fileMode.toString(8)},user_id=0,group_id=0,max_read=${transferBytesMax}`;

/** The request was interrupted, and the connection is intact. */
const passingErrors = ['ENOENT', 'EINTR', 'EAGAIN'];

/**
 * Shows a device as a file, for a loop device. Like a disk with a cache, it replies to a write at once. It holds writers
 * up by taking no further request. One thread of Node's pool waits for the kernel.
 */
export class DeviceFile {
  readonly #connection: number;
  readonly #device: Device;
  readonly #lost: LostSectors;
  readonly #buffer = Buffer.allocUnsafeSlow(requestBytesMax);
  readonly #unanswered = new Set<bigint>();
  #openCalls = 0;
  #openBytes = 0;
  #writeCount = 0;
  #flushedCount = 0;
  #isReading = false;
  #state: 'connected' | 'disconnected' | 'ended' = 'connected';
  #onEnded = (): void => undefined;
  /** Resolves when the file is unmounted, and the kernel has let go of it. */
  readonly ended = new Promise<void>((resolve) => {
    this.#onEnded = resolve;
  });
  /** The calls of the device that have returned. */
  returnedCalls = 0;

  private constructor(connection: number, device: Device, lost: LostSectors) {
    this.#connection = connection;
    this.#device = device;
    this.#lost = lost;
    this.#readNext();
  }

  /** Mounts it over an existing file. Rejects if the kernel refuses. */
  static async mount(device: Device, lost: LostSectors, path: string): Promise<DeviceFile> {
    const connection = openSync('/dev/fuse', 'r+');
    const words = [
      '--internal-only',
      '--no-mtab',
      '--no-canonicalize',
      '-t',
      'fuse',
      '-o',
      fuseOptions,
      'selfman',
      path,
    ];

    try {
      const child = spawn('mount', words, { stdio: ['ignore', 'ignore', 'pipe', connection] });
      const [[code], errors] = await Promise.all([once(child, 'close'), child.stderr?.toArray()]);
      if (code !== 0) throw new Error(errors?.join('').split('\n')[0]);

      return new DeviceFile(connection, device, lost);
    } catch (error) {
      closeSync(connection);
      throw error;
    }
  }

  get hasOpenCalls(): boolean {
    return this.#openCalls > 0;
  }

  /** Fails all open and later requests. Nothing else frees a process that waits for the device. */
  disconnect(): void {
    if (this.#state !== 'connected') return;

    this.#state = 'disconnected';
    for (const id of this.#unanswered) this.#reply(id, noBytes, constants.errno.EIO);
    this.#readNext();
  }

  #readNext(): void {
    const isBusy = this.#openCalls >= openRequestsMax || this.#openBytes >= openBytesMax;
    if (this.#isReading || this.#state === 'ended' || (this.#state === 'connected' && isBusy)) return;

    this.#isReading = true;
    read(this.#connection, this.#buffer, 0, requestBytesMax, null, (error, length) => {
      this.#isReading = false;

      if (error === null) this.#serve(parseRequest(this.#buffer.subarray(0, length)));
      else if (!passingErrors.includes(error.code ?? '')) this.#end();
      this.#readNext();
    });
  }

  #serve(request: FuseRequest): void {
    const { id } = request;
    if (request.kind === 'notice') return;

    this.#unanswered.add(id);
    if (request.kind === 'constant') return this.#reply(id, request.reply);
    if (request.kind === 'refused') return this.#reply(id, noBytes, constants.errno[request.error]);
    if (this.#state !== 'connected') return this.#reply(id, noBytes, constants.errno.EIO);

    if (request.kind === 'write') this.#write(id, request.change);
    else if (request.kind === 'flush') this.#flush(id);
    else this.#read(id, request.range);
  }

  /** VOL-23: all reads of all mounts pass here. The kernel repeats a large one that fails page by page. */
  #read(id: bigint, range: Range): void {
    const endCall = this.#beginCall(id, range.length);

    this.#device.read(range, (bytes) => {
      if (this.#lost.isIn(bytes)) this.#reply(id, noBytes, constants.errno.EIO);
      endCall(bytes);
    });
  }

  /** A discard takes long, so its reply waits for it. */
  #write(id: bigint, change: Change): void {
    this.#writeCount++;
    if (change.bytes !== undefined) this.#reply(id, writtenReply(change.length));

    const endCall = this.#beginCall(id, change.bytes?.length ?? 0);
    this.#device.write(change, () => {
      // A flush may have passed the end of a discard.
      if (change.bytes === undefined) this.#writeCount++;
      endCall();
    });
  }

  #flush(id: bigint): void {
    const count = this.#writeCount;
    if (count === this.#flushedCount) return this.#reply(id, noBytes);

    const endCall = this.#beginCall(id, 0);
    this.#device.flush(() => {
      this.#flushedCount = count;
      endCall();
    });
  }

  /** Returns the function that ends the call. */
  #beginCall(id: bigint, bytes: number): (reply?: Bytes) => void {
    this.#openCalls++;
    this.#openBytes += bytes;

    return (reply = noBytes) => {
      this.#openCalls--;
      this.#openBytes -= bytes;
      this.returnedCalls++;

      this.#reply(id, reply);
      this.#readNext();
    };
  }

  /** Only the first reply to a request counts. It fails if the kernel has given the request up. */
  #reply(id: bigint, body: Bytes, errno = 0): void {
    if (!this.#unanswered.delete(id)) return;

    attempt(() => writevSync(this.#connection, [replyHeader(id, errno, body.length), body]));
  }

  #end(): void {
    this.#state = 'ended';
    this.#unanswered.clear();

    closeSync(this.#connection);
    this.#onEnded();
  }
}
