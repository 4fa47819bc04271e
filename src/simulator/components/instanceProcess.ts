import type { Random } from '../../foundation/base/index.ts';
import { CallableComponents, type CallableHost, callTimeoutMs, RecordView } from '../../sdk/appSdk/core/index.ts';
import { type ClientHost, RemoteCalls, type Stream } from '../../sdk/client/remote/index.ts';
import { breakingClientHost, type ClientSystem } from '../workloads/remoteClients.ts';

/** A publication is sometimes held back, so that a repeated request overtakes it. */
const delayProbability = 0.03;
const delayMsMax = 3_000;
const clockErrorMsMax = 300;

/** An instance of an application, with the connections of a real client. It can stall, be cut off, and die. */
export class InstanceProcess {
  readonly host: CallableHost;
  readonly components: CallableComponents;
  isDead = false;
  readonly #system: ClientSystem;
  readonly #random: Random;
  readonly #calls: RemoteCalls;
  /** The timers and input that wait during a stall, in order. */
  #stalled: (() => void)[] | undefined;
  /** The writes that wait while its link is cut. They arrive even if their connection was given up. */
  #unsent: (() => void)[] | undefined;
  #ids = 0;

  constructor(system: ClientSystem, random: Random, name: string) {
    this.#system = system;
    this.#random = random;
    this.#calls = new RemoteCalls(random.shuffle(system.hosts.map((peer) => peer.name)), [], this.#clientHost());

    this.host = this.#callableHost(name);
    this.components = new CallableComponents(this.host, name);
    this.components.onRecords(new RecordView());
  }

  stall(ms: number): void {
    this.#stalled ??= [];
    this.#system.after(ms, () => {
      const waiting = this.#stalled ?? [];
      this.#stalled = undefined;
      for (const run of waiting) this.#whenAwake(run);
    });
  }

  cutOff(ms: number): void {
    this.#unsent ??= [];
    this.#system.after(ms, () => {
      for (const write of this.#unsent ?? []) write();
      this.#unsent = undefined;
    });
  }

  kill(): void {
    this.isDead = true;
  }

  #whenAwake(run: () => void): void {
    if (this.#stalled !== undefined) this.#stalled.push(run);
    else if (!this.isDead) run();
  }

  readonly #after = (delayMs: number, run: () => void): (() => void) => {
    let isCancelled = false;
    this.#system.after(delayMs, () => this.#whenAwake(() => isCancelled || run()));

    return () => {
      isCancelled = true;
    };
  };

  #clientHost(): ClientHost {
    const network = breakingClientHost(this.#system, this.#random);
    const transmit = (run: () => void): unknown => (this.#unsent === undefined ? run() : this.#unsent.push(run));

    const dial: ClientHost['dial'] = (address, events): Stream => {
      let isClosed = false;
      const stream = network.dial(address, {
        onData: (bytes) => this.#whenAwake(() => isClosed || events.onData(bytes)),
        onClosed: (failure) => this.#whenAwake(() => isClosed || events.onClosed(failure)),
      });

      return {
        write: (bytes) => transmit(() => stream.write(bytes)),
        close: () => {
          isClosed = true;
          transmit(stream.close);
        },
      };
    };

    return { dial, after: this.#after, atTurnEnd: (run) => this.#after(0, run) };
  }

  #callableHost(name: string): CallableHost {
    const clockErrorMs = this.#random.fraction() * clockErrorMsMax;
    const encode = (value: unknown): string => JSON.stringify(value ?? null);

    return {
      values: { encode, decode: JSON.parse, encodeThrown: encode },
      awakeBytesMax: Number.POSITIVE_INFINITY,
      canBlock: true,
      nowMs: () => Math.floor(this.#system.nowMs + clockErrorMs),
      steadyMs: () => this.#system.nowMs,
      after: this.#after,
      soon: (run) => this.#after(0, run),
      fraction: () => this.#random.fraction(),
      uniqueText: () => `${name}.${++this.#ids}`,
      onError: (subject, thrown) => this.#system.note(name, 'error', () => `${subject}: ${thrown}`),
      listen: (channel, onMessage) =>
        this.#calls.listen(channel, (bytes) => {
          const isDelayed = this.#random.chance(delayProbability);
          this.#after(isDelayed ? this.#random.fraction() * delayMsMax : 0, () => onMessage(bytes));
        }),
      call: (command, done, options = {}) =>
        this.#calls.call(command, callTimeoutMs, options, (reply) => {
          const refusal = reply.kind === 'refused' ? { reason: reply.reason, isDenied: false } : undefined;
          this.#after(0, () => done(reply.kind === 'done' ? reply.answer : undefined, refusal));
        }),
    };
  }
}
