import { type Key, Random } from '../../foundation/base/index.ts';
import type { SimulatedClient } from '../../foundation/world/simulated/index.ts';
import { encodeCommands, type RedisReply, ReplyReader, stringIn } from '../../redis/resp/index.ts';
import { type CountingCommand, connectionOrderViolations } from '../checks/connectionOrder.ts';
import { shortened } from '../checks/history.ts';
import type { SimulatedSystem } from '../simulatedSystem.ts';
import { type CounterRequest, counters, drawCounterRequest } from './counterRequests.ts';

const clients = 4;
const pipelineMax = 12;
/** All clients send at once, because only overlapping pipelines can show a wrong order. */
const burstEveryMs = 400;
const burstMs = 6;
const borderPauseMs = 1_000;
const refusal = /^(BUSY|CLUSTERDOWN|TRYAGAIN)|all peers run/;

interface Line {
  readonly id: number;
  readonly connection: SimulatedClient;
  readonly expected: ((reply: RedisReply) => void)[];
}

/** Redis clients that pipeline increments and reads of a few counters, while borders between those come and go. */
export class PipelineClients {
  readonly #system: SimulatedSystem;
  readonly #random: Random;
  readonly #lines = new Set<Line>();
  readonly #answered: CountingCommand[] = [];
  /** The increments of each key that were sent and not refused. */
  readonly #increments = new Map<string, number>();
  readonly #unexpected: string[] = [];
  #connections = 0;
  #isRunning = false;

  constructor(system: SimulatedSystem, seed: number) {
    this.#system = system;
    this.#random = new Random(seed ^ 0x919e11);
  }

  get violations(): readonly string[] {
    const uses = this.#answered.flatMap((command) => command.uses);
    const excess = uses.find(({ key, count }) => count > (this.#increments.get(key) ?? 0));
    const repeated =
      excess && `TX-1: ${excess.key} reached ${excess.count}, by an increment that was refused or repeated`;
    return [...this.#unexpected, ...(repeated ? [repeated] : connectionOrderViolations(this.#answered).map(shortened))];
  }

  start(): void {
    this.#isRunning = true;
    for (let client = 0; client < clients; client++) this.#connect();
    this.#burst();
    this.#moveBorder([]);
  }

  stop(): void {
    this.#isRunning = false;
  }

  #later(delayMs: number, then: () => void): void {
    this.#system.after(delayMs, () => {
      if (this.#isRunning) then();
    });
  }

  /** Half of the changes happen during a burst. */
  #moveBorder(borders: readonly Key[]): void {
    const random = this.#random;
    const merges = random.chance(borders.length / 4);
    const at = merges ? random.pick(borders) : random.pick(counters).key;
    const others = borders.filter((border) => border !== at);

    this.#later(random.fraction() * 2 * borderPauseMs, () => {
      this.#system.ask({ kind: merges ? 'merge' : 'border', at }, 4 * borderPauseMs, () => {});
      if (random.chance(0.5)) this.#sendAll();
      this.#moveBorder(merges ? others : [...others, at]);
    });
  }

  #connect(): void {
    const { universe, hosts } = this.#system;
    const reader = new ReplyReader();
    const connection = universe.connect(this.#random.pick(hosts), {
      opened: () => void this.#lines.add(line),
      data: (bytes) => {
        reader.add(bytes);
        for (let reply = reader.take(); reply !== undefined; reply = reader.take()) line.expected.shift()!(reply);
      },
      closed: () => {
        this.#lines.delete(line);
        this.#later(burstEveryMs / 2, () => this.#connect());
      },
    });
    const line: Line = { id: ++this.#connections, connection, expected: [] };
  }

  #burst(): void {
    this.#sendAll();
    this.#later(this.#random.fraction() * 2 * burstEveryMs, () => this.#burst());
  }

  #sendAll(): void {
    for (const line of this.#lines) this.#later(this.#random.fraction() * burstMs, () => this.#sendPipeline(line));
  }

  /** A pipeline may follow one that is not answered yet. */
  #sendPipeline(line: Line): void {
    if (!line.connection.isOpen || line.expected.length > pipelineMax) return;

    const incrementShare = this.#random.pick([0, 0.5, 1]);
    const length = this.#random.between(2, pipelineMax);
    const pipeline = Array.from({ length }, () => drawCounterRequest(this.#random, incrementShare));
    const invokedMs = this.#system.nowMs;
    for (const request of pipeline) {
      this.#count(request, 1);
      line.expected.push(...request.requests.slice(1).map(() => () => {}));
      line.expected.push((reply) => this.#onReply(line.id, request, invokedMs, reply));
    }

    line.connection.send(encodeCommands(pipeline.flatMap(({ requests }) => requests)));
  }

  #count({ uses }: CounterRequest, by: 1 | -1): void {
    for (const { key, isIncrement } of uses)
      if (isIncrement) this.#increments.set(key, (this.#increments.get(key) ?? 0) + by);
  }

  #onReply(connection: number, request: CounterRequest, invokedMs: number, reply: RedisReply): void {
    const error = reply.kind === 'error' ? reply.text : undefined;
    if (error !== undefined && refusal.test(error)) return this.#count(request, -1);
    if (error?.startsWith('UNKNOWN') && request.uses.some(({ isIncrement }) => isIncrement)) return;

    const counts = (reply.kind === 'list' ? reply.items : [reply]).map(countIn);
    if (counts.length !== request.uses.length || counts.some(Number.isNaN)) {
      this.#unexpected.push(`${request.requests.flat().join(' ')} was answered ${JSON.stringify(reply)}`);
      return;
    }

    const uses = request.uses.map(({ key, isIncrement }, index) => ({ key, isIncrement, count: counts[index]! }));
    this.#answered.push({ connection, uses, invokedMs, returnedMs: this.#system.nowMs });
  }
}

function countIn(reply: RedisReply): number {
  if (reply.kind === 'nil') return 0;
  return Number(reply.kind === 'integer' ? reply.text : stringIn(reply));
}
