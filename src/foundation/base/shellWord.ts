/** Returns a text as one word of a shell command. An `=` needs quotes where it could make the word an assignment. */
export function shellWord(text: string): string {
  const isPlain = /^[\w@%+:,./=-]+$/.test(text) && !/^\w*\+?=/.test(text);

  return isPlain ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
