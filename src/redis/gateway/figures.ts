import { CommandRate } from './commands/server/commandRate.ts';
import { CommandStatistics } from './commands/server/commandStatistics.ts';

const statistics = ['clientsEver', 'clientsRefused', 'commands', 'busy', 'unknown', 'bytesIn', 'bytesOut'] as const;
type Statistic = (typeof statistics)[number];

/** Counters of a gateway, for `status` and INFO. Only the gateway writes them. They can be read at any time. */
export class Figures {
  clients = 0;
  clientsEver = 0;
  clientsRefused = 0;
  /** Clients that the gateway disconnected because they broke the protocol or read too slowly. */
  clientsCut = 0;
  commands = 0;
  errors = 0;
  /** Commands that were refused because of overload. */
  busy = 0;
  inFlight = 0;
  /** Commands whose outcome is unknown. */
  unknown = 0;
  bytesIn = 0;
  bytesOut = 0;
  /** When the gateway started, by the monotonic clock. */
  startedMs = 0;

  /** Called with the time of each call of the store, including its wait for admission. */
  onLatency: ((ms: number) => void) | undefined;

  /** The counters at the last CONFIG RESETSTAT. Only INFO subtracts them: counters of metrics must never go down. */
  #atReset: Partial<Record<Statistic, number>> = {};

  /** For INFO alone. */
  commandStatistics = new CommandStatistics();
  readonly commandRate = new CommandRate();

  resetStatistics(): void {
    this.commandStatistics = new CommandStatistics();
    this.#atReset = Object.fromEntries(statistics.map((name) => [name, this[name]]));
  }

  sinceReset(name: Statistic): number {
    return this[name] - (this.#atReset[name] ?? 0);
  }

  uptimeMs(nowMs: number): number {
    return nowMs - this.startedMs;
  }
}
