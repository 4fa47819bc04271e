/** Maximum nesting of lists and objects in a value of an import. */
export const jsonDepthMax = 1_000;
/** Smaller expiries are taken for seconds: as milliseconds they are before March 1973. */
export const earliestExpiryMs = 1e11;
