import { openPortsFirstMs, openPortsMsMax } from '../limits.ts';
import { portsBeyondLoopback } from '../ports.ts';
import type { ProcessGroup } from '../processGroup.ts';

/** Watches for the ports of an instance that other machines can reach, more often after its start. */
export class OpenPorts {
  readonly #group: ProcessGroup;
  readonly #obstacle: () => string | undefined;
  #ports: readonly string[] = [];
  #wasReady = false;
  #timer: NodeJS.Timeout | undefined;

  /** `obstacle` returns why the peer cannot close them; undefined if it does. */
  constructor(group: ProcessGroup, obstacle: () => string | undefined) {
    this.#group = group;
    this.#obstacle = obstacle;
    this.#search();
  }

  /** A predicate about the instance; undefined if it has no such port. */
  get warning(): string | undefined {
    const obstacle = this.#obstacle();
    if (obstacle === undefined || this.#ports.length === 0 || this.#group.hasEnded) return undefined;

    return `listens for other machines at ${this.#ports.join(', ')}, which its peer cannot prevent: ${obstacle}`;
  }

  /** The first report of a ready instance must have its port. */
  onReady(): void {
    if (!this.#wasReady) this.#search();
    this.#wasReady = true;
  }

  #search(pauseMs = openPortsFirstMs): void {
    clearTimeout(this.#timer);
    if (this.#group.hasEnded) return;

    this.#ports = this.#obstacle() === undefined ? [] : portsBeyondLoopback(this.#group);
    this.#timer = setTimeout(() => this.#search(Math.min(2 * pauseMs, openPortsMsMax)), pauseMs).unref();
  }
}
