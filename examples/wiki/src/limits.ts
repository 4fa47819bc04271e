/** The limits of all input. Sizes are bytes of UTF-8. */
export const limits = {
  /** The default of MediaWiki, so that its pages fit. */
  textBytes: 2 * 1024 * 1024,
  /** A form with the largest text: a line end takes six bytes, `%0D%0A`. */
  formBytes: 13 * 1024 * 1024,
  /** Characters of a rendered page. One character of a text can become a whole element. */
  htmlLength: 16 * 1024 * 1024,
  titleBytes: 255,
  authorBytes: 255,
  commentBytes: 1_000,
  queryBytes: 255,
  queryWords: 8,
  /** Distinct words, links and categories of one page that are indexed, each. */
  indexedTerms: 5_000,
  /** Rows in one page of a list. */
  listRows: 50,
  /** Time to render, merge or compare one text. */
  taskMs: 5_000,
  /** Pause between searches for unindexed pages, and after each page that fails again. */
  reindexPauseMs: 60_000,
  /** Open pages that one instance keeps up to date. */
  eventStreams: 5_000,
} as const;
