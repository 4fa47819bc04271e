/** Condition and lifetime of a written value. */
export interface PutOptions {
  /**
   * 'absent': write only if the key has no value. 'present': only if it has one. The result tells whether the value was
   * written.
   */
  readonly when?: 'absent' | 'present';
  /** Lifetime of the value in milliseconds, from the moment it is written. */
  readonly expiresAfterMs?: number;
  readonly eventual?: false;
}

/**
 * An eventual write is answered as soon as this peer has accepted it, before it is replicated. It is lost if this peer
 * ends before it has passed the write on, or if the cell does not accept it within a minute. `status` counts lost
 * writes. Later calls through this peer do not overtake it. It does not read the old value, so it cannot have a
 * condition.
 */
export interface EventualOptions {
  readonly eventual: true;
}

/** An eventual put, which has no condition. */
export interface EventualPutOptions extends EventualOptions, Pick<PutOptions, 'expiresAfterMs'> {
  readonly when?: never;
}

/** Options for reads. */
export interface ReadOptions {
  /**
   * Maximum age of the data in milliseconds. The nearest member answers if it can prove that it is fresh enough,
   * otherwise the leader does. Infinity: the nearest member answers with what it has.
   */
  readonly maxStalenessMs?: number;
  /** @deprecated Use `maxStalenessMs`. */
  readonly staleMs?: number;
}
