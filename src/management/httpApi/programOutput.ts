/**
 * The words after which the reason of a failure quotes a program. Such a reason becomes a part of many sentences and
 * records, also those of earlier versions, so the quote is found by these words. It is taken to last to the end of the text.
 */
const leadIn = String.raw`\b(exit code \d+(?=, )|signal SIG[A-Z\d]+(?=, )|(?:its packages cannot be installed|has no image)(?=: ))`;

const inText = new RegExp(`${leadIn}.*`, 's');
const inJson = new RegExp(String.raw`${leadIn}(?:[^"\\]|\\.)*`, 'g');

/** Returns a text for a reader without the right to read logs. */
export function withoutProgramOutput(text: string): string {
  return text.replace(inText, '$1.');
}

/** The same for all strings in JSON. */
export function jsonWithoutProgramOutput(json: string): string {
  return json.replace(inJson, '$1.');
}
