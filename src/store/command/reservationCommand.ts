import { bool, f64, type Infer, list, optional, record, text, variant } from '../../foundation/base/index.ts';

/** The holder of a reservation, as other clients see it. */
export const obstacle = record({
  holder: text,
  /** The name of the holder, for people. */
  label: text,
  /** Its age: the log time of its first reservation, in milliseconds since 1970. */
  sinceMs: f64,
  /** When the lease ends if it is not renewed, in milliseconds from now. */
  remainingMs: f64,
});
export type Obstacle = Infer<typeof obstacle>;

export const reservationAnswers = {
  /**
   * The key is reserved if there is no `obstacle`. Otherwise that is the oldest conflicting holder. `sinceMs` is the
   * age of the requesting holder, to be sent with its next requests.
   */
  reserved: variant(35, { obstacle: optional(obstacle), sinceMs: f64 }),
};

const reservationHolder = record({
  id: text,
  label: text,
  /** Log time of its first reservation, and log time at which this one ends. */
  sinceMs: f64,
  untilMs: f64,
});
export type ReservationHolder = Infer<typeof reservationHolder>;

/** The reservation of a key: one exclusive holder, or several that share it. Stored as a row in the state of a cell. */
export const reservationRow = record({ isExclusive: bool, holders: list(reservationHolder) });
export type ReservationRow = Infer<typeof reservationRow>;
