/** Returns the line of a program's error output that most likely says why it ended; undefined if there is none. */
export function errorLineIn(output: string): string | undefined {
  // Stack frames are indented, and the log of a peer is JSON or begins with a time.
  const lines = output.split('\n').filter((line) => /^[^\s{}\d]/.test(line) && !line.startsWith('Node.js v'));

  return lines.findLast((line) => /^(\w*Error\b|FATAL ERROR)/.test(line)) ?? lines.at(-1);
}
