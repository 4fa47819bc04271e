import {
  bool,
  f64,
  type Infer,
  key,
  list,
  oneOf,
  optional,
  record,
  union,
  variant,
  varint,
} from '../../../foundation/base/index.ts';

/** A part of a sorted set. Members are ordered by score, and by name if the scores are equal. */
export const span = union({
  /** From one rank to another, counted from 0. Negative ranks count from the end. */
  places: variant(1, { first: f64, last: f64 }),
  scores: variant(2, { from: f64, withoutFrom: bool, to: f64, withoutTo: bool }),
  /** By name alone. Undefined means no bound. Intended for sets in which all scores are equal. */
  names: variant(3, { from: optional(key), withoutFrom: bool, to: optional(key), withoutTo: bool }),
});
export type Span = Infer<typeof span>;

/** Which members of a span to return, and in which order. With `isDown` ranks count from the highest score. */
export const selection = record({ span, isDown: bool, skip: varint, countMax: optional(varint) });
export type Selection = Infer<typeof selection>;

/** Additional reads for sorted sets. The value of an element is its score: `bytesOfScore`. */
export const sortedSetQueries = {
  /** Answers `elements`: the selected members, in order. */
  selected: variant(20, { selection }),
  /** Answers `integer`: the number of members in the span. */
  countIn: variant(21, { span }),
  /** Answers `rank`, or `missing`. */
  rank: variant(22, { name: key, isDown: bool }),
};

export const sortedSetEdits = {
  /**
   * Sets the scores of members, or with `increments` adds to them. `when: absent` changes only new members, `present`
   * only existing ones. `than: greater` and `less` change an existing member only if its score would rise or fall.
   *
   * Answers `integer`: the number of new members, or with `countsChanged` of new and changed ones. With `increments`
   * there is a single member, and the answer is its new `score`, `missing` if it was not changed, or `error` if the
   * score would be NaN.
   */
  score: variant(20, {
    members: list(record({ name: key, score: f64 })),
    when: oneOf(['always', 'absent', 'present']),
    than: oneOf(['any', 'greater', 'less']),
    increments: bool,
    countsChanged: bool,
  }),
  /** Removes the members in the span. Answers `integer`: how many. */
  removeIn: variant(21, { span }),
};

export const aggregate = oneOf(['sum', 'least', 'greatest']);
export type Aggregate = Infer<typeof aggregate>;

/** The fields of a command that combines sets and sorted sets. */
export const scoreCombination = {
  keys: list(key),
  /** The factor for the scores of each key. */
  weights: list(f64),
  how: oneOf(['union', 'intersection', 'difference']),
  /** How the scores of the same member are combined. */
  aggregate,
};
