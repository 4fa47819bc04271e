import { Random } from '../../foundation/base/index.ts';
import type { SimulatedClient } from '../../foundation/world/simulated/index.ts';
import { encodeCommands, ReplyReader } from '../../redis/resp/index.ts';
import type { SimulatedSystem } from '../simulatedSystem.ts';

const pauseMs = 100;
const script = "redis.call('hincrby', KEYS[1], ARGV[1], 1) return redis.call('hincrby', KEYS[1], 'last', 1)";

/**
 * A client at each peer that draws numbers with a script. So a leader that is cut off has a trial that is never
 * committed, and it differs from the other replicas if it keeps that (SCRIPT-9).
 */
export class TicketWorkers {
  readonly #system: SimulatedSystem;
  readonly #random: Random;
  readonly #drawn = new Set<string>();
  readonly violations: string[] = [];
  #isRunning = false;

  constructor(system: SimulatedSystem, seed: number) {
    this.#system = system;
    this.#random = new Random(seed ^ 0x71c4e7);
  }

  start(): void {
    this.#isRunning = true;
    for (const peer of this.#system.hosts.keys()) this.#connect(peer);
  }

  stop(): void {
    this.#isRunning = false;
  }

  #connect(peer: number): void {
    const { universe, hosts } = this.#system;
    const reader = new ReplyReader();

    const drawLater = (): void =>
      this.#later(() => {
        if (connection.isOpen) connection.send(encodeCommands([['EVAL', script, '1', 'tickets', String(peer)]]));
      });

    const connection: SimulatedClient = universe.connect(hosts[peer]!, {
      opened: drawLater,
      data: (bytes) => {
        reader.add(bytes);
        const reply = reader.take();
        if (reply?.kind === 'integer') this.#note(reply.text);
        if (reply !== undefined) drawLater();
      },
      closed: () => this.#later(() => this.#connect(peer)),
    });
  }

  #later(run: () => void): void {
    this.#system.after(this.#random.fraction() * 2 * pauseMs, () => {
      if (this.#isRunning) run();
    });
  }

  #note(ticket: string): void {
    if (this.#drawn.has(ticket)) this.violations.push(`SCRIPT-1: the number ${ticket} was drawn twice`);
    this.#drawn.add(ticket);
  }
}
