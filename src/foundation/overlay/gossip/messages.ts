import { f64, type Infer, key, list, record, u32, union, variant } from '../../base/index.ts';
import { protocol } from '../../world/index.ts';
import { contact } from '../ring/index.ts';

/** A peer that another one has heard of, and the age of this information in rounds. */
export const acquaintance = record({ contact, age: u32 });
export type Acquaintance = Infer<typeof acquaintance>;

/** Peer sampling (Cyclon: Voulgaris, Gavidia and van Steen 2005). */
export const samplingMessage = union({
  /** Some entries of the sender's sample, in exchange for some of the receiver's. */
  shuffle: variant(1, { round: u32, some: list(acquaintance) }),
  shuffled: variant(2, { round: u32, some: list(acquaintance) }),
});
export type SamplingMessage = Infer<typeof samplingMessage>;
export const samplingProtocol = protocol('sampling', 13, samplingMessage, { mayJoin: true });

/** The values of one peer in the averages of an epoch. */
export const mass = record({ means: list(f64), least: f64, most: f64 });
export type Mass = Infer<typeof mass>;

/** Averages over all peers, computed by exchanges between two (Jelasity, Montresor and Babaoglu 2005). */
export const averageMessage = union({
  /** From now on both peers hold the mean of their values. */
  average: variant(1, { epoch: u32, nonce: u32, mass }),
  /** The values that the sender held before. */
  averaged: variant(2, { epoch: u32, nonce: u32, mass }),
  /** The sender waits for an answer itself, or takes part from the next epoch on. */
  refused: variant(3, { epoch: u32, nonce: u32 }),
});
export type AverageMessage = Infer<typeof averageMessage>;
export const averageProtocol = protocol('averages', 9, averageMessage, { mayJoin: true });

/**
 * A position in the space of round trips, in milliseconds. The height is the time from the peer to the network (Vivaldi
 * 2004).
 */
export const coordinate = record({ x: f64, y: f64, z: f64, heightMs: f64 });
export type Coordinate = Infer<typeof coordinate>;

export const distanceMessage = union({
  ping: variant(1, { sequence: u32 }),
  /** `error` is the estimated error of the coordinate, as a fraction of the distance. */
  pong: variant(2, { sequence: u32, coordinate, error: f64 }),
});
export type DistanceMessage = Infer<typeof distanceMessage>;
export const distanceProtocol = protocol('distances', 10, distanceMessage, { mayJoin: true });

/** Search for the neighbours on the ring (T-Man: Jelasity, Montresor and Babaoglu 2009). */
export const approachMessage = union({
  /** Peers near the receiver's position. Asks for peers near `place`. */
  approach: variant(1, { place: key, some: list(acquaintance) }),
  approached: variant(2, { some: list(acquaintance) }),
});
export type ApproachMessage = Infer<typeof approachMessage>;
export const approachProtocol = protocol('approaches', 11, approachMessage, { mayJoin: true });
