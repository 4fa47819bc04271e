import type { Device } from '../../volume/index.ts';
import { DeviceFile } from './fuse/deviceFile.ts';
import type { LostSectors } from './lostSectors.ts';
import type { AttachOrder, BlockReport } from './messages.ts';

/** One use of a device by the kernel, from its order to its release. */
export class Attachment {
  readonly order: AttachOrder;
  readonly #lost: LostSectors;
  readonly #report: (report: BlockReport) => void;
  #file: DeviceFile | undefined;
  #problem: string | undefined;
  #stopWaiting: (error: Error) => void = () => undefined;
  #seenCalls = 0;
  /** The heartbeats for which the device has left all its open calls waiting. */
  stalledBeats = 0;

  constructor(order: AttachOrder, lost: LostSectors, report: (report: BlockReport) => void) {
    this.order = order;
    this.#lost = lost;
    this.#report = report;
  }

  get isConnected(): boolean {
    return this.#problem === undefined;
  }

  /** Resolves when the device is free again. */
  async run(device: Promise<Device>): Promise<void> {
    const { path } = this.order;
    const disconnected = new Promise<never>((_resolve, reject) => {
      this.#stopWaiting = reject;
    });

    try {
      this.#file = await DeviceFile.mount(await Promise.race([device, disconnected]), this.#lost, path);
      if (this.isConnected) this.#report({ kind: 'attached', path });
      else this.#file.disconnect();

      await this.#file.ended;
    } catch (error) {
      this.disconnect((error as Error).message);
    }
  }

  disconnect(problem: string): void {
    if (!this.isConnected) return;

    this.#problem = problem;
    this.#report({ kind: 'disconnected', path: this.order.path, problem });
    this.#stopWaiting(new Error(problem));
    this.#file?.disconnect();
  }

  onHeartbeat(): void {
    const { hasOpenCalls = false, returnedCalls = 0 } = this.#file ?? {};

    this.stalledBeats = hasOpenCalls && returnedCalls === this.#seenCalls ? this.stalledBeats + 1 : 0;
    this.#seenCalls = returnedCalls;
  }
}
