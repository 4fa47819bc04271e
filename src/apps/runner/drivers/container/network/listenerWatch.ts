import { portsInNetworkOf, readProcFile } from '../../../machine/index.ts';
import { portPauseMsMax, portsKnownMs } from '../limits.ts';

const countPatterns = { tcp: /^TCP6?: inuse \d+/m, udp: /^UDP6?: inuse \d+/m };

/** One read at a time leaves the other threads to files. */
let lastRead: Promise<unknown> = Promise.resolve();

/**
 * Reads the ports of a container. For that the kernel walks the sockets of the whole machine, which takes milliseconds. So
 * their count is checked first, and the pauses grow while the ports stay the same.
 */
export class ListenerWatch {
  readonly #protocol: 'tcp' | 'udp';
  #ports: Promise<readonly number[]> = Promise.resolve([]);
  #counts: string | undefined;
  #readMs = Number.NEGATIVE_INFINITY;
  #changedMs = performance.now();

  constructor(protocol: 'tcp' | 'udp') {
    this.#protocol = protocol;
  }

  /** `pid`: a process in its network. `isUrgent`: no pause applies. */
  portsAt(pid: number, isUrgent = false): Promise<readonly number[]> {
    const counts = ['sockstat', 'sockstat6']
      .map((name) => countPatterns[this.#protocol].exec(readProcFile(pid, `net/${name}`)))
      .join();
    const nowMs = performance.now();
    const stableMs = nowMs - this.#changedMs;
    const pauseMs =
      counts === this.#counts ? Math.min(portsKnownMs, stableMs / 4) : Math.min(portPauseMsMax, stableMs / 20);

    if (isUrgent || nowMs - this.#readMs > pauseMs) {
      this.#counts = counts;
      this.#readMs = Number.POSITIVE_INFINITY;
      this.#ports = this.#read(pid, this.#ports, lastRead);
      lastRead = this.#ports;
    }

    return this.#ports;
  }

  async #read(pid: number, before: Promise<readonly number[]>, turn: Promise<unknown>): Promise<readonly number[]> {
    await turn;
    const ports = await portsInNetworkOf(pid, this.#protocol);

    this.#readMs = performance.now();
    if (ports.join() !== (await before).join()) this.#changedMs = this.#readMs;

    return ports;
  }
}
