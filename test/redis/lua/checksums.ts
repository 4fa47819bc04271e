/** The first digits of the SHA-1 of what lua5.1 prints for the batches 0, 1, and so on. `luaFuzz.torment.test.ts` verifies them. */
export const recordedChecksums: readonly string[] = [
  'f02fbb3fd1ca',
  '8222e4091785',
  'fb5cbbab65d7',
  'fb744f8847c2',
  'b5435f2677f7',
  '48de9fd503fc',
  '81f92c5b33e4',
  '73d790b84a04',
  '7cfddfc43369',
  'aa41bda42c3e',
  '2cb31e41ae55',
  '9b51061b9ebb',
];
