import { type Key, Random } from '../../foundation/base/index.ts';
import type { SimulatedClient } from '../../foundation/world/simulated/index.ts';
import { encodeCommands, type RedisReply, ReplyReader, stringIn } from '../../redis/resp/index.ts';
import { prefixOfDatabase } from '../../store/command/index.ts';
import { shortened } from '../checks/history.ts';
import { strictlySerializable } from '../checks/serializability.ts';
import type { SimulatedSystem } from '../simulatedSystem.ts';
import type { Exchange } from '../trials/exchange.ts';

const clients = 4;
const pauseMs = 120;
const borderPauseMs = 1_500;

/** Keys of every type, each used as a register: `DATABASE/TYPE`. Neighbours are often used together. */
const registers = ['0/hash', '0/list', '0/stream', '0/string', '0/zset', '1/stream', '1/string', '2/hash'];

/**
 * Reads the registers in ARGV[4..], and writes ARGV[1] to the first ARGV[2] of them. With ARGV[3] it then exceeds a
 * limit. The expiry makes the replicas differ if the leader's trial leaves a trace.
 */
const script = `
local function access(register, value)
  local database, kind = register:match('(%d+)/(%a+)')
  local key, call = 'lua/' .. kind, redis.call
  call('select', database)
  if kind == 'string' then
    return value and call('set', key, value, 'ex', 9999, 'get') or not value and call('get', key)
  end
  local old
  if kind == 'hash' then old = call('hget', key, 'f')
  elseif kind == 'list' then old = call('lindex', key, -1)
  elseif kind == 'zset' then old = call('zrange', key, 0, -1)[1]
  else old = (call('xrevrange', key, '+', '-', 'count', 1)[1] or {0, {}})[2][2] end
  if not value then return old end
  if kind == 'hash' then call('hset', key, 'f', value)
  elseif kind == 'list' then call('rpush', key, value)
  elseif kind == 'zset' then call('del', key) call('zadd', key, 1, value)
  else call('xadd', key, 'maxlen', 50, '*', 'f', value) end
  return old
end
local seen = {}
for i = 4, #ARGV do seen[i - 3] = access(ARGV[i], i - 3 <= tonumber(ARGV[2]) and ARGV[1]) or '' end
local function deep() return 1 + deep() end
if ARGV[3] == 'abort' then deep() end
return seen`;

interface Call {
  readonly reads: readonly string[];
  /** The number of the first registers that get `value`. */
  readonly writes: number;
  readonly value: string;
}

/** The values that were read; `refused` if nothing was executed. */
type Answer = readonly string[] | 'refused';
type Open = { -readonly [K in keyof Exchange<Call, Answer>]: Exchange<Call, Answer>[K] };

const check = strictlySerializable<Call, Answer>({
  initial: () => '',
  transaction: ({ reads, writes, value }, answer) => {
    if (answer === 'refused') return undefined;
    return {
      reads: (answer ?? []).map((seen, i) => [reads[i]!, seen] as const),
      writes: reads.slice(0, writes).map((register) => [register, value] as const),
    };
  },
});

/** Redis clients that run scripts over keys of several types and databases, while borders between those come and go. */
export class ScriptClients {
  readonly #system: SimulatedSystem;
  readonly #random: Random;
  readonly #exchanges: Open[] = [];
  readonly #unexpected: string[] = [];
  #isRunning = false;

  constructor(system: SimulatedSystem, seed: number) {
    this.#system = system;
    this.#random = new Random(seed ^ 0x5c417);
  }

  get violations(): readonly string[] {
    return [...this.#unexpected, ...check.judge(this.#exchanges).map((text) => shortened(`SCRIPT-1: ${text}`))];
  }

  /** The number of scripts whose writes were acknowledged. */
  get commits(): number {
    return this.#exchanges.filter(({ call, answer }) => call.writes > 0 && Array.isArray(answer)).length;
  }

  start(): void {
    this.#isRunning = true;
    for (let client = 1; client <= clients; client++) this.#connect(client, (send) => this.#work(send));
    this.#moveBorder();
  }

  stop(): void {
    this.#isRunning = false;
  }

  readAll(then: (isDone: boolean) => void): void {
    const call = { reads: registers, writes: 0, value: '' };
    this.#connect(
      0,
      (send) => send(call, [scriptRequest('EVAL', call, false)], (answer) => then(Array.isArray(answer))),
      () => then(false),
    );
  }

  /** Splits between two registers, or merges at `border`. */
  #moveBorder(border?: Key): void {
    this.#system.after(this.#random.fraction() * 2 * borderPauseMs, () => {
      if (!this.#isRunning) return;
      const [database, kind] = this.#random.pick(registers).split('/');
      const at = border ?? `${prefixOfDatabase(Number(database))}lua/${kind}`;
      this.#system.ask({ kind: border === undefined ? 'border' : 'merge', at }, 4 * borderPauseMs, () => {});
      this.#moveBorder(border === undefined && this.#random.chance(0.5) ? at : undefined);
    });
  }

  #connect(client: number, begin: (send: Send) => void, onRefused?: () => void): void {
    const { universe, hosts } = this.#system;
    const reader = new ReplyReader();
    const host = this.#random.pick(hosts);
    const expected: ((reply: RedisReply | undefined) => void)[] = [];
    let isOpened = false;

    const send: Send = (call, requests, then) => {
      if (!connection.isOpen) return;

      const times = { invokedMs: universe.nowMs, returnedMs: Number.POSITIVE_INFINITY };
      const exchange: Open = { client, call, via: host.name, ...times, answer: undefined };
      this.#exchanges.push(exchange);
      expected.push(...requests.slice(1).map(() => () => {}), (reply) => {
        exchange.answer = reply && this.#answerIn(reply);
        if (exchange.answer !== undefined) exchange.returnedMs = universe.nowMs;
        then(exchange.answer);
      });

      connection.send(encodeCommands(requests));
    };

    const connection: SimulatedClient = universe.connect(host, {
      opened: () => {
        isOpened = true;
        begin(send);
      },
      data: (bytes) => {
        reader.add(bytes);
        for (let reply = reader.take(); reply !== undefined; reply = reader.take()) expected.shift()!(reply);
      },
      closed: () => {
        for (const expectation of expected.splice(0)) expectation(undefined);
        if (!isOpened) onRefused?.();
        if (this.#isRunning) universe.after(pauseMs, () => this.#connect(client, begin));
      },
    });
  }

  /** Sends a pipeline of transactions, and the next one when all are answered. */
  #work(send: Send): void {
    if (!this.#isRunning) return;
    let open = this.#random.between(1, 3);
    const onEnd = (): void => {
      if (--open === 0) this.#system.after(this.#random.fraction() * 2 * pauseMs, () => this.#work(send));
    };
    for (let i = open; i > 0; i--) send(...this.#draw(), onEnd);
  }

  #draw(): [Call, Requests] {
    const random = this.#random;
    const value = `v${this.#exchanges.length}`;
    if (random.chance(0.15)) return [{ reads: ['0/string'], writes: 1, value }, [['SET', 'lua/string', value, 'GET']]];

    const first = random.below(registers.length);
    const others = Array.from({ length: random.below(3) }, () => (random.chance(0.8) ? first + 1 : random.below(99)));
    const reads = [...new Set([first, ...others].map((i) => registers[i % registers.length]!))];
    const call = { reads, writes: random.below(reads.length + 1), value };
    const name = call.writes === 0 && random.chance(0.7) ? 'EVAL_RO' : 'EVAL';
    const request = scriptRequest(name, call, random.chance(0.6), random.chance(0.08));
    return [call, random.chance(0.15) ? [['MULTI'], request, ['EXEC']] : [request]];
  }

  #answerIn(reply: RedisReply): Answer | undefined {
    if (reply.kind === 'list' && reply.items[0]?.kind === 'list') return this.#answerIn(reply.items[0]);
    if (reply.kind === 'nil') return [''];

    const strings = (reply.kind === 'list' ? reply.items : [reply]).map(stringIn);
    if (strings.every((one) => one !== undefined)) return strings;

    const text = reply.kind === 'error' ? reply.text : JSON.stringify(reply);
    if (text.startsWith('UNKNOWN')) return undefined;
    if (!/^(BUSY|CLUSTERDOWN|TRYAGAIN|RESERVED|EXECABORT)|stack overflow|nested calls|all peers run/.test(text))
      this.#unexpected.push(`a script was answered ${text}`);
    return 'refused';
  }
}

type Requests = readonly (readonly string[])[];
/** The reply to the last request is the answer. It is undefined if the outcome is unknown. */
type Send = (call: Call, requests: Requests, then: (answer: Answer | undefined) => void) => void;

function scriptRequest(name: string, { reads, writes, value }: Call, namesKeys: boolean, aborts = false): string[] {
  const keys = namesKeys ? reads.flatMap((one) => (one.startsWith('0/') ? `lua/${one.slice(2)}` : [])) : [];
  return [name, script, String(keys.length), ...keys, value, String(writes), aborts ? 'abort' : '', ...reads];
}
