import { bytesOfText, textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command, SimpleCommand } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { shortened } from '../checks/history.ts';
import { strictlySerializable } from '../checks/serializability.ts';
import type { Scenario } from '../scenario.ts';
import { seededRandom } from '../seededDraw.ts';
import type { Exchange } from '../trials/exchange.ts';
import { Actor, kindOf, type Outcome, type Subject } from './actor.ts';

const prefix = 'x';
const keys = Array.from({ length: 6 }, (_, i) => `${prefix}${i}`);
const clients = 3;
const pauseMs = 300;
const timeoutMs = 2_000;

/** A client's request. The values that it writes are unique. */
interface TransactionRequest {
  readonly command: Command;
  readonly reads: readonly string[];
  readonly writes: readonly (readonly [key: string, value: string])[];
}

interface Told {
  readonly reads: readonly (readonly [key: string, value: string | undefined])[];
}

type Crossing = Exchange<TransactionRequest, Told>;
type CrossingOptions = Pick<Scenario, 'commit' | 'company'>;

/**
 * Clients that read and write keys of several cells in one transaction; some use a single key. One order of the
 * transactions must explain all answers. All draws come from a generator of their own. These clients exist only in runs
 * that ask for them, so other runs stay the same.
 */
export class MultiCellTransactions extends Actor {
  readonly #options: CrossingOptions;
  readonly #exchanges = new Map<number, Crossing>();
  #values = 0;
  #lastId = 0;
  done = 0;

  constructor(subject: Subject, seed: number, options: CrossingOptions) {
    super(subject, seededRandom(seed, 0x27d4eb2f));
    this.#options = options;
  }

  start(): void {
    this.isRunning = true;
    for (let client = 1; client <= clients; client++) this.#pause(client);
  }

  /** Reads all keys at one moment. `then` gets false if that failed. */
  readAll(then: (isDone: boolean) => void): void {
    this.#run(clients + 1, this.#read(keys), (reply) => then(reply !== 'lost' && reply.kind === 'done'));
  }

  get violations(): readonly string[] {
    const transaction = ({ writes }: TransactionRequest, told: Told | undefined) => ({
      reads: told?.reads ?? [],
      writes,
    });
    return strictlySerializable({ transaction })
      .judge([...this.#exchanges.values()])
      .map(shortened);
  }

  #pause(client: number): void {
    this.pause(pauseMs, () => {
      const [own = keys, ...others] = this.#lots();
      const via = this.#run(client, this.#drawRequest(own), () => this.#pause(client));
      // The others ask the same peer at the same moment, and never start on their own.
      others.forEach((lot, i) => void this.#run(client + 10 * (i + 1), this.#drawRequest(lot), () => undefined, via));
    });
  }

  /**
   * A separate set of keys for each client that starts at the same moment. With common keys the peer could not commit
   * their transactions together.
   */
  #lots(): readonly (readonly string[])[] {
    const { company = 1 } = this.#options;
    if (company === 1) return [];
    const shuffled = this.random.shuffle(keys);
    return Array.from({ length: company }, (_, i) => shuffled.filter((_, at) => at % company === i));
  }

  #drawRequest(from: readonly string[]): TransactionRequest {
    const chosen = this.random.shuffle(from).slice(0, this.random.between(2, 3));
    const draw = this.random.fraction();
    if (draw < 0.25) return this.#read(draw < 0.1 ? from : chosen);
    if (draw < 0.35) return this.#read(chosen.slice(0, 1));
    if (draw < 0.45) return this.#write([], chosen.slice(0, 1));
    if (draw < 0.6) return this.#write([], chosen);
    return this.#write(chosen, chosen.slice(0, this.random.between(1, chosen.length)));
  }

  #read(reads: readonly string[]): TransactionRequest {
    return { command: { kind: 'getMany', keys: reads }, reads, writes: [] };
  }

  #write(reads: readonly string[], written: readonly string[]): TransactionRequest {
    const writes = written.map((key) => [key, `${++this.#values}`] as const);
    const commands: SimpleCommand[] = reads.length > 0 ? [{ kind: 'getMany', keys: reads }] : [];
    const entries = writes.map(([key, value]) => ({ key, value: bytesOfText(value) }));
    commands.push({ kind: 'putMany', entries, whenAllAbsent: false });
    return { command: { kind: 'transaction', checks: [], ranges: [], commands }, reads, writes };
  }

  /** Returns the name of the peer that received the command. */
  #run(
    client: number,
    request: TransactionRequest,
    then: (reply: Reply | 'lost') => void,
    at?: string,
  ): string | undefined {
    const { nowMs } = this.subject;
    const id = ++this.#lastId;
    const done = (reply: Reply | 'lost'): void => {
      this.subject.note(`crosser-${client}`, 'told', () => `${id}: ${kindOf(reply)}`);
      this.#settle(id, reply);
      then(reply);
    };

    const via = this.subject.ask(request.command, timeoutMs, done, at, { commit: this.#options.commit });
    if (via === undefined) {
      then('lost');
      return undefined;
    }

    this.subject.note(
      `crosser-${client}`,
      'asks',
      () => `${id}: ${JSON.stringify({ ...request, command: undefined })}`,
    );

    const open = { invokedMs: nowMs, returnedMs: Number.POSITIVE_INFINITY, answer: undefined };
    this.#exchanges.set(id, { client, call: request, via, ...open });
    return via;
  }

  #settle(id: number, reply: Reply | 'lost'): void {
    if (reply === 'lost') return;
    if (reply.kind === 'refused') {
      this.#exchanges.delete(id);
      return;
    }

    if (reply.kind === 'unknown')
      return this.resolve(reply.operation, timeoutMs, (outcome) => this.#learn(id, outcome));

    this.done++;
    this.#told(id, readIn(this.#exchanges.get(id)!.call, reply.answer));
  }

  #told(id: number, reads: Told['reads']): void {
    const returnedMs = this.subject.nowMs;
    this.#exchanges.set(id, { ...this.#exchanges.get(id)!, returnedMs, answer: { reads } });
  }

  /** No read may see a transaction that never happened. */
  #learn(id: number, { state }: Outcome): void {
    if (state === 'never') this.#exchanges.delete(id);
    if (state === 'executed') this.#told(id, []);
  }
}

/** The values in an answer, for the keys that were read. */
function readIn({ reads }: TransactionRequest, answer: Answer): Told['reads'] {
  const many = answer.kind === 'executed' ? answer.answers[0] : answer;
  if (reads.length === 0) return [];
  if (many?.kind !== 'many') throw new Error(`unexpected answer to a read: ${answer.kind}`);
  return reads.map((key, i) => {
    const one = many.answers[i]!;
    return [key, one.kind === 'value' ? textOfBytes(one.value) : undefined] as const;
  });
}
