/** Size of a script. Compiling cannot be interrupted, so this and `tokensMax` bound its time. */
export const sourceBytesMax = 256 * 1024;
export const tokensMax = 50_000;
/** Size of a chunk for `loadstring`, which is compiled within the time of a run. */
export const chunkBytesMax = 8 * 1024;
/** Nesting of blocks and expressions, as in Lua. */
export const syntaxLevelsMax = 200;
/** Nesting plus the length of chains like `a + b + c` and `a.b.c`, which nest in the generated code. */
export const chainLinksMax = 500;
/** Active local variables of one function, as in Lua. */
export const localsMax = 200;
/** Parameters, arguments or assigned values in one list of the source. Lua has as many registers. */
export const listItemsMax = 250;

/** Steps between two reports to the host. A step is one node of the syntax tree, or a few nanoseconds in a library. */
export const pollSteps = 4096;
/** Steps between two measurements of the heap. */
export const heapCheckSteps = 16 * pollSteps;
/** From this length on a new string is copied at once, so that the heap shows its size. */
export const flatBytesMin = 1024;
/** Size of the arguments of one command, and of the reply of a script. Both can repeat one string many times. */
export const copiedBytesMax = 64 * 1024 * 1024;
/** Length of one string. Copying or comparing it cannot be interrupted. */
export const stringBytesMax = 32 * 1024 * 1024;
/** Nested calls. The JavaScript stack holds more, so this limit is normally reached first, at a repeatable point. */
export const callDepthMax = 1000;
/** The free stack that a command needs, in words, and the number of nested calls that always leave that much. */
export const commandStackWords = 12 * 1024;
export const shallowCallsMax = 4;
/** From this depth on a tail call replaces its caller. Below it the caller stays, for the levels of `error`. */
export const keptTailCallsMax = 100;
/** Length of a string that converts to a number. */
export const numeralBytesMax = 16 * 1024;
/** Values that one call takes or returns, as in Lua. */
export const valuesMax = 8000;
/** Length of a chain of `__index` or `__newindex` tables, as in Lua. */
export const metatableLinksMax = 100;
/** Captures of one pattern, as in Lua. */
export const capturesMax = 32;
/** Nesting of a pattern match, of JSON and of MessagePack. */
export const nestingLevelsMax = 1100;
/** Nesting of a reply. A deeper value is replaced by an error, as in Redis. */
export const replyLevelsMax = 200;
/** The functions of one library, and the length of the name of either. */
export const functionsMax = 1_024;
export const functionNameBytesMax = 256;
/** The description of a function. */
export const descriptionBytesMax = 4_096;
