/** The first digits of the SHA-1 of what lua5.1 prints for the batches 0, 1, and so on. `luaFuzz.test.ts` verifies them. */
export const recordedChecksums: readonly string[] = [];
