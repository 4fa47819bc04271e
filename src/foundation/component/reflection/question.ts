import type { Instance } from '../runtime/instance.ts';

/** One result: the object that it represents, which stays the same, and the value that is shown. */
export interface Answer<T> {
  /** The component that the result is or belongs to; the represented object if there is none. */
  readonly owner: object;
  readonly target: object;
  /** Distinguishes results that represent parts of the same object. */
  readonly part: string;
  readonly shown: T;
}

/** A query that can be evaluated for one component at a time. */
export interface LocalQuestion<T> {
  /** Whether results depend on ancestors. */
  readonly readsAncestors: boolean;
  /** False if components are shared, because they then have several lines of ancestors. */
  canFollow(): boolean;
  /** Begins an evaluation. Returns a function that gives the results at one component. */
  begin(): (instance: Instance) => readonly Answer<T>[];
}

/** A query on the whole graph, with its local form if it has one. */
export interface Question<T> {
  readonly all: () => readonly Answer<T>[];
  readonly local?: LocalQuestion<T>;
}

/** The changes in the results of a continuous query since its last report. */
export interface Found<T> {
  readonly added: readonly T[];
  readonly removed: readonly T[];
}
