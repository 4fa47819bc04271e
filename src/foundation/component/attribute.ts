import { assert, type Result } from '../base/index.ts';
import type { Recipient } from './ref.ts';
import type { ValueType } from './valueType.ts';

/** An attribute as a definition declares it. */
export interface AttributeType<T> {
  readonly type: ValueType<T>;
  readonly initial: T;
}

/** The attributes that a definition declares, by name. */
export type Attributes = Readonly<Record<string, AttributeType<unknown>>>;
/** The type of the values of an attribute. */
export type ValueOf<A> = A extends AttributeType<infer T> ? T : never;

/** Declares an attribute: the type of its values and its initial value. */
export function attribute<T>(type: ValueType<T>, initial: NoInfer<T>): AttributeType<T> {
  const accepted = type.accept(initial);
  assert(accepted.ok, () => `invalid initial value: ${accepted.ok ? '' : accepted.error}`);
  return { type, initial };
}

/**
 * The attributes as their own component sees them: values to read and to assign. Assigning a value that the type
 * refuses throws.
 */
export type OwnAttributes<At> = { -readonly [K in keyof At]: ValueOf<At[K]> };

/** An attribute of one component, as other components and programs see it. */
export interface Attribute<T> {
  /** The attribute's path, as in `peer/store@max`. */
  readonly path: string;
  get(): T;
  /** Sets the value. If the type refuses it, nothing changes and the error says why. */
  set(value: T): Result<T, string>;
  /**
   * Sends each new value to the recipient from now on, if it differs from the last. Returns a function that ends the
   * watch.
   */
  watch(recipient: Recipient<T>): () => void;
}
