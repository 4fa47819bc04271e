const fencePattern = /^(?:`{3,}|~{3,}) ?\w*$/;

/** Returns the text without a byte-order mark and Markdown fences, and with Unix line ends. Lines keep their numbers. */
export function plainYaml(text: string): string {
  return withoutFences(text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n'));
}

/** Empties the lines of Markdown fences. One that is indented more than the first line belongs to a value. */
export function withoutFences(text: string): string {
  const indent = /^( *)[^\s#]/m.exec(text)?.[1] ?? '';
  const isFence = (line: string): boolean =>
    line.startsWith(indent) && fencePattern.test(line.slice(indent.length).trimEnd());
  return text.replace(/^.+$/gm, (line) => (isFence(line) ? '' : line));
}
