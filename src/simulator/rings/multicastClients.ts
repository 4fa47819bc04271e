import { type Bytes, bytesOfText, contains, fullRange, type Random, textOfBytes } from '../../foundation/base/index.ts';
import type { Delivered, Gathered } from '../../foundation/overlay/multicast/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import { ringTalkEveryMs, ringTalkMs } from '../limits.ts';
import type { RingPeers, RunningPeer } from './ringPeers.ts';

const topic = 'news';
/** Time limit for a message to all peers that needs no answer. */
const spreadMs = 500;

/** A message to all peers. */
interface Word {
  readonly isQuery: boolean;
  /** The peers that had a position when it was sent. */
  readonly placed: readonly RunningPeer[];
  /** How often each generation of a peer received it. */
  readonly heardBy: Map<RunningPeer, number>;
  /** Number of network messages that it needed. */
  spreads: number;
  gathered: Gathered | undefined;
}

/**
 * Ring peers that send messages to all peers now and then. Checks that no message arrives twice, and that none is
 * missed while nothing fails.
 */
export class MulticastClients {
  readonly violations: string[] = [];
  readonly #subject: RingPeers;
  readonly #random: Random;
  readonly #isClean: () => boolean;
  readonly #words: Word[] = [];
  #isTalking = false;

  /**
   * `random` decides which peer sends. `isClean` tells whether each key has one holder, because only peers have failed
   * so far.
   */
  constructor(subject: RingPeers, random: Random, isClean: () => boolean) {
    this.#isClean = isClean;
    this.#subject = subject;
    this.#random = random;
    subject.ears.delivered = (to, delivered) => this.#delivered(to, delivered);
    subject.ears.spreads = (payload) => this.#spreads(payload);
  }

  /** Peers send messages at intervals, whatever fails. */
  start(): void {
    this.#isTalking = true;
    const speak = (): void => {
      const one = this.#anybody();
      if (!this.#isTalking) return;
      if (one !== undefined) this.#say(one, this.#random.chance(0.5));
      this.#subject.universe.after(ringTalkEveryMs, speak);
    };
    speak();
  }

  stop(): void {
    this.#isTalking = false;
  }

  /**
   * Checks messages in a complete ring while nothing fails. With `isExact` all peers can communicate: each peer must
   * get a message exactly once (GROUP-2), and all answers must come back. With `isFirst` no peer was lost before: this
   * takes one network message for each other peer, because no peer still counts on a lost one. If some peers cannot
   * communicate, the sender must learn the keys of those that were not reached (GROUP-3).
   */
  verifyQuiet({ isExact, isFirst }: { readonly isExact: boolean; readonly isFirst: boolean }): void {
    const { universe, residents } = this.#subject;
    const one = this.#anybody();
    if (one === undefined) return;

    const words = [this.#say(one, false), this.#say(this.#random.pick(residents), true)];
    universe.runFor(spreadMs);
    universe.runFor(ringTalkMs, () => words.every(({ isQuery, gathered }) => !isQuery || gathered !== undefined));
    if (universe.isStopped) return;

    for (const word of words) {
      if (isExact) this.#judgeHearing(word, residents);
      if (isExact && isFirst && word.spreads !== residents.length - 1) {
        this.#violate(`GROUP-2: what ${residents.length} were told took ${word.spreads} messages`);
      }
      if (word.isQuery) this.#judgeAnswers(word, residents, isExact);
    }
  }

  #delivered(to: SimulatedHost, { payload }: Delivered): void {
    const word = this.#wordOf(payload);
    const [resident] = this.#subject.seatsOf(to);
    if (word === undefined || resident === undefined) return;
    const times = (word.heardBy.get(resident) ?? 0) + 1;
    word.heardBy.set(resident, times);
    if (times > 1) this.#violate(`GROUP-1: ${to.name} received a message to all peers ${times} times`);
  }

  #spreads(payload: Bytes): void {
    const word = this.#wordOf(payload);
    if (word !== undefined) word.spreads++;
  }

  #judgeHearing(word: Word, residents: readonly RunningPeer[]): void {
    const kind = word.isQuery ? 'asked' : 'told';
    for (const one of residents) {
      const times = word.heardBy.get(one) ?? 0;
      if (times !== 1) this.#violate(`GROUP-2: ${one.host.name} received what all peers were ${kind} ${times} times`);
    }
  }

  #judgeAnswers({ gathered }: Word, residents: readonly RunningPeer[], isExact: boolean): void {
    if (gathered === undefined) return this.#violate('GROUP-3: the peer that asked all others got no result');
    const { missing } = gathered;
    const answered = new Set(gathered.answers.map(({ value }) => textOfBytes(value)));
    for (const { host, self } of residents) {
      if (answered.has(host.name) || (!isExact && missing.some((range) => contains(range, self.id)))) continue;
      this.#violate(`GROUP-3: ${host.name} did not answer, and is not reported as missing`);
    }
  }

  /**
   * While things fail: every peer that is said to have answered must have received the message, and so must all peers
   * whose keys are not reported as missing.
   */
  #judgeInPassing({ gathered, heardBy, placed }: Word): void {
    // Each key has one holder, so no other peer can have answered for a peer that had its position all the time.
    for (const one of this.#isClean() && gathered !== undefined ? placed : []) {
      if (heardBy.has(one) || !this.#subject.isLiving(one) || one.view.predecessor === undefined) continue;
      if (gathered!.missing.some((range) => contains(range, one.self.id))) continue;
      this.#violate(`GROUP-3: ${one.host.name} received nothing, and its keys are not reported as missing`);
    }
    const heard = new Set([...heardBy.keys()].map(({ host }) => host.name));
    for (const { value } of gathered?.answers ?? []) {
      const name = textOfBytes(value);
      if (!heard.has(name)) this.#violate(`GROUP-3: ${name} is said to have answered, but received nothing`);
    }
  }

  #say({ host, self }: RunningPeer, isQuery: boolean): Word {
    const placed = this.#placed;
    const word: Word = { isQuery, placed, heardBy: new Map(), spreads: 0, gathered: undefined };
    const payload = bytesOfText(String(this.#words.push(word) - 1));
    this.#subject.universe.note(self.address, 'says', () => `to all, as number ${textOfBytes(payload)}`);

    const ways = this.#subject.waysOf(host)?.group;
    const message = { topic, keys: [fullRange], payload };
    const done = (gathered: Gathered): void => {
      word.gathered = gathered;
      this.#judgeInPassing(word);
    };

    if (isQuery) ways?.ask.tell({ ...message, done });
    else ways?.tell.tell(message);
    return word;
  }

  get #placed(): readonly RunningPeer[] {
    return this.#subject.residents.filter(({ view }) => view.predecessor !== undefined);
  }

  #anybody(): RunningPeer | undefined {
    const placed = this.#placed;
    return placed.length === 0 ? undefined : this.#random.pick(placed);
  }

  #wordOf(payload: Bytes): Word | undefined {
    return this.#words[Number(textOfBytes(payload))];
  }

  #violate(text: string): void {
    this.violations.push(`at ${this.#subject.universe.nowMs.toFixed(1)} ${text}`);
  }
}
