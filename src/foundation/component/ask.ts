import { assert, failure, must, type Result, type Schema, success, text, varint } from '../base/index.ts';
import type { AnyEvents, PayloadOf } from './event.ts';
import { openAsksMax } from './limits.ts';
import type { Inside } from './port.ts';
import { borderOf } from './refCodec.ts';
import type { Instance } from './runtime/instance.ts';
import { EmitApi } from './runtime/portView.ts';
import type { Listener, RuntimePort } from './runtime/runtimePort.ts';

/**
 * Connects a question with its answer: the asker, and the number of the question. The answer carries it back unchanged.
 */
export interface Correlation {
  readonly asker: number;
  readonly number: number;
  /** The system that the asker belongs to, if the question was sent to another peer. */
  readonly home?: string;
}

/**
 * Encodes a correlation for another thread or peer. The encoded form names the asker's system until the answer returns
 * there.
 */
export const correlation: Schema<Correlation> = {
  write: (writer, { asker, number, home }) => {
    varint.write(writer, asker);
    varint.write(writer, number);
    text.write(writer, home ?? borderOf(writer)?.home ?? '');
  },
  read: (reader) => {
    const asker = varint.read(reader);
    const number = varint.read(reader);
    const home = text.read(reader);
    return home === '' || home === borderOf(reader)?.home ? { asker, number } : { asker, number, home };
  },
};

/** The field that the payloads of a question and of its answer must have. */
export interface Correlated {
  readonly correlation: Correlation;
}

/** The payload of a question without the correlation, which `ask` adds. */
export type RequestPayload<P> = P extends Correlated ? Omit<P, 'correlation'> : never;

/** Why there is no answer: it did not arrive in time, or too many questions were open to send this one. */
export type RequestError =
  { readonly kind: 'timeout'; readonly waitedMs: number } | { readonly kind: 'refused'; readonly open: number };

/** The timeout of answers, and the number of questions that may be open. */
export interface AskOptions {
  /** Maximum time until the answer, in milliseconds of the system's clock. */
  readonly timeoutMs: number;
  /** Maximum number of open questions. Further ones fail with `refused`. */
  readonly openMax?: number;
}

/** Sends a question. The callback is called exactly once with the result, and never before this call has returned. */
export interface Ask<Q, A> {
  (question: Q, hear: (outcome: Result<A, RequestError>) => void): void;
  /** Number of open questions. */
  readonly open: number;
  /** Number of answers that were dropped because they arrived after the timeout or a second time. */
  readonly late: number;
}

type CorrelatedNames<Es> = {
  [K in keyof Es & string]: PayloadOf<Es[K]> extends Correlated ? K : never;
}[keyof Es & string];

/**
 * Pairs a question and its answer, two events of one port whose payloads have a `correlation`: `const get = ask(kv,
 * 'get', 'value', { timeoutMs: 100 })`. Call it during `setup`. The answering component must copy the correlation into
 * its answer. After a restart, questions of the earlier setup are dropped and their answers ignored.
 */
export function ask<
  Hears extends AnyEvents,
  Says extends AnyEvents,
  Q extends CorrelatedNames<Says>,
  A extends CorrelatedNames<Hears>,
>(
  port: Inside<Hears, Says>,
  question: Q,
  answer: A,
  options: AskOptions,
): Ask<RequestPayload<PayloadOf<Says[Q]>>, PayloadOf<Hears[A]>> {
  const { emit } = port as unknown as { emit: EmitApi };
  assert(
    emit instanceof EmitApi,
    () => `ask(${question}) needs one of the component's own ports, as passed to its setup`,
  );

  const asker = new Asker(EmitApi.gateOf(emit), question, answer, options);
  const send = (payload: object, hear: Hear): void => asker.ask(payload, hear);
  Object.defineProperties(send, { open: { get: () => asker.open }, late: { get: () => asker.late } });
  return send as unknown as Ask<RequestPayload<PayloadOf<Says[Q]>>, PayloadOf<Hears[A]>>;
}

type Hear = (outcome: Result<unknown, RequestError>) => void;

interface Open {
  readonly hear: Hear;
  readonly untilMs: number;
}

/** The open questions of one `ask`. All have the same timeout, so the oldest always expires first. */
class Asker {
  readonly #runtimePort: RuntimePort;
  readonly #instance: Instance;
  readonly #generation: number;
  readonly #id: number;
  readonly #send: (event: unknown) => void;
  readonly #options: Required<AskOptions>;
  readonly #open = new Map<number, Open>();
  #lastNumber = 0;
  #isTimed = false;
  #late = 0;

  constructor(runtimePort: RuntimePort, question: string, answer: string, options: AskOptions) {
    this.#runtimePort = runtimePort;
    this.#instance = runtimePort.component;
    this.#generation = this.#instance.generation;
    this.#id = this.#instance.system.drawGeneration();
    this.#options = { openMax: openAsksMax, ...options };
    assert(
      options.timeoutMs > 0,
      () => `${runtimePort.path} asks ${question} with a time-out of ${options.timeoutMs} ms`,
    );

    const { says, hears } = runtimePort.plan;
    this.#send = runtimePort.routeOf(
      must(says.slots.get(question), () => `${runtimePort.path} does not send ${question}`),
    ).send;

    const slot = must(
      hears.slots.get(answer),
      () => `${runtimePort.path} does not receive ${answer}, the answer to ${question}`,
    );
    runtimePort.subscribe(slot, (event) => this.#answered(event as Correlated));
  }

  get open(): number {
    return this.#open.size;
  }

  get late(): number {
    return this.#late;
  }

  ask(question: object, hear: Hear): void {
    const { system } = this.#instance;
    const { timeoutMs, openMax } = this.#options;
    if (this.#open.size >= openMax) {
      const open = this.#open.size;
      system.enqueue(
        this.#listener(() => hear(failure({ kind: 'refused', open }))),
        undefined,
      );
      return;
    }

    const number = ++this.#lastNumber;
    this.#open.set(number, { hear, untilMs: system.nowMs() + timeoutMs });
    if (!this.#isTimed) this.#wakeAfter(timeoutMs);
    // Copying the question with a spread behind another field takes twenty times as long.
    this.#send(Object.assign({ correlation: { asker: this.#id, number } }, question));
  }

  /** An answer reaches all connected components. Answers to other askers do not count as late. */
  #answered(event: Correlated): void {
    const { asker, number, home } = event.correlation;
    if (asker !== this.#id || home !== undefined) return;

    const open = this.#open.get(number);
    if (open === undefined) {
      this.#late++;
      return;
    }

    this.#open.delete(number);
    open.hear(success(event));
  }

  /** One timer for all questions: it is set for the oldest. */
  #wakeAfter(delayMs: number): void {
    this.#isTimed = true;
    const { system } = this.#instance;
    system.after(delayMs, () =>
      system.enqueue(
        this.#listener(() => this.#expire()),
        undefined,
      ),
    );
  }

  /** A timeout callback can ask again or throw. The timer for the remaining questions must be set in any case. */
  #expire(): void {
    const nowMs = this.#instance.system.nowMs();
    try {
      for (const [number, { hear, untilMs }] of this.#open) {
        if (untilMs > nowMs) break;
        this.#open.delete(number);
        hear(failure({ kind: 'timeout', waitedMs: this.#options.timeoutMs }));
      }
    } finally {
      this.#isTimed = false;
      const [oldest] = this.#open.values();
      if (oldest !== undefined) this.#wakeAfter(Math.max(0, oldest.untilMs - nowMs));
    }
  }

  /** The callback runs as an event of the component, and is dropped after a restart. */
  #listener(run: () => void): Listener {
    const wanted = (): void => {
      if (this.#instance.generation === this.#generation) run();
    };
    return { component: this.#instance, name: `ask at ${this.#runtimePort.plan.name}`, run: wanted };
  }
}
