import { portsInNetworkOf } from '../../instance/ports.ts';
import { readProcFile } from '../../instance/processTable.ts';
import { portsKnownMs } from '../limits.ts';

/** Reads the ports of a container. For that the kernel walks the sockets of the whole machine, so their count is checked first. */
export class ListenerWatch {
  #last: { readonly counts: string; readonly atMs: number; readonly ports: readonly number[] } | undefined;

  /** `pid`: a process in its network. */
  portsAt(pid: number): readonly number[] {
    const counts = ['sockstat', 'sockstat6']
      .map((name) => /^TCP6?: inuse \d+/m.exec(readProcFile(pid, `net/${name}`)))
      .join();
    const atMs = performance.now();

    if (counts !== this.#last?.counts || atMs - this.#last.atMs > portsKnownMs)
      this.#last = { counts, atMs, ports: portsInNetworkOf(pid) };

    return this.#last.ports;
  }
}
