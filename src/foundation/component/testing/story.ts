import type { AnyEvents, Fault, OpenEventType, PayloadOf, Ports, PortType, SubtypesSaid } from '../index.ts';

/** An expected payload: an equal value, or a predicate. Default: any payload. */
export type Expected<P> = P | ((event: P) => boolean);
type Match<P> = [expected?: Expected<P>];

/** The payload to send, or a function that creates it at that moment. */
type Given<P> = P extends void ? [] : [payload: P | (() => P)];

/** `expect.message.of(Ping)`: the next event has that subtype. */
type SubtypesExpected<E> =
  E extends OpenEventType<infer P, infer F>
    ? { of<T extends P>(type: OpenEventType<T, F>): (...match: Match<T>) => void }
    : unknown;

/** A port of the tested component, seen from outside. */
export interface PortStory<Hears extends AnyEvents, Says extends AnyEvents> {
  /** Sends an event to the component. */
  readonly trigger: {
    readonly [K in keyof Hears]: ((...given: Given<PayloadOf<Hears[K]>>) => void) & SubtypesSaid<Hears[K]>;
  };
  /** The next event must be this one. */
  readonly expect: {
    readonly [K in keyof Says]: ((...match: Match<PayloadOf<Says[K]>>) => void) & SubtypesExpected<Says[K]>;
  };
  /** The next event must be this one, and is answered at once by another. */
  readonly answer: {
    readonly [K in keyof Says]: <R extends keyof Hears>(
      reply: R,
      make: (event: PayloadOf<Says[K]>) => PayloadOf<Hears[R]>,
      ...match: Match<PayloadOf<Says[K]>>
    ) => void;
  };
  /**
   * Within this block such events may occur at any time and in any number, unless another part of the story expects
   * them.
   */
  readonly allow: { readonly [K in keyof Says]: (...match: Match<PayloadOf<Says[K]>>) => void };
  /** Within this block such events are ignored, even if another part of the story would expect them. */
  readonly drop: { readonly [K in keyof Says]: (...match: Match<PayloadOf<Says[K]>>) => void };
}

type ProvidedStory<P> = P extends PortType<infer Rq, infer In> ? PortStory<Rq, In> : never;
type RequiredStory<P> = P extends PortType<infer Rq, infer In> ? PortStory<In, Rq> : never;

/** How often a block is repeated: a number, or from `min` (default: 0) to `max` times (default: unlimited). */
export type Times = number | { readonly min?: number; readonly max?: number };

/** The functions by which a test describes the events of one component. */
export interface Story<Pv extends Ports, Rq extends Ports, S> {
  readonly provides: { readonly [K in keyof Pv]: ProvidedStory<Pv[K]> };
  readonly requires: { readonly [K in keyof Rq]: RequiredStory<Rq[K]> };
  /** The next event must be a fault of the component. */
  readonly fault: (isRight?: (fault: Fault) => boolean) => void;
  /** One of the blocks must occur. */
  readonly either: (...blocks: (() => void)[]) => void;
  /** The parts of the block may occur in any order. */
  readonly unordered: (block: () => void) => void;
  readonly repeat: (times: Times, block: () => void) => void;
  /** Each event of the block must follow the one before within `patienceMs` milliseconds. */
  readonly within: (patienceMs: number, block: () => void) => void;
  /** Advances the time. Events that occur meanwhile are expected after this call. */
  readonly wait: (durationMs: number) => void;
  /** During this time no event may occur, apart from allowed and dropped ones. */
  readonly quiet: (durationMs: number) => void;
  /** Checks the component's state after it has handled all events so far. */
  readonly inspect: (isRight: (state: S) => boolean) => void;
}
