/** Default timeout of an expected event, in virtual time. */
export const patienceMs = 1000;
/**
 * Maximum number of alternatives that a story can leave open at one moment. A story with more is too loose to prove
 * much.
 */
export const waysMax = 4096;
/** Maximum number of items in an unordered block. */
export const unorderedItemsMax = 30;
/** Maximum number of characters that a message shows of one event. */
export const shownCharactersMax = 160;
/** Maximum depth to which a message shows an event. */
export const shownLevelsMax = 4;
