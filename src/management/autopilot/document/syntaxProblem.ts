import type { YAMLError } from 'yaml';

const sentences: Readonly<Partial<Record<YAMLError['code'], string>>> = {
  TAB_AS_INDENT: 'A tab indents this line. YAML allows only spaces there.',
  BAD_INDENT: 'This line is indented differently from the settings beside it.',
  MULTILINE_IMPLICIT_KEY: 'A colon is missing after this name.',
  BLOCK_AS_IMPLICIT_KEY: 'This value contains a colon and a space. Put it in quotes.',
  BAD_SCALAR_START: 'This value begins with a special character. Put it in quotes.',
  MULTIPLE_DOCS: 'A second document begins here. The file must have only one: remove the line.',
  RESOURCE_EXHAUSTION: 'The document is nested too deeply.',
};

/** Errors after which the rest of the document is read as it was meant. */
const harmless: ReadonlySet<YAMLError['code']> = new Set(['BAD_SCALAR_START', 'TAG_RESOLVE_FAILED', 'MULTIPLE_DOCS']);

/** An error of the parser as a sentence that says what to do. */
export function syntaxProblem({ code, message }: YAMLError): string {
  if (/closing .quote/.test(message)) return 'The closing quote is missing.';
  if (isStrayAlias(message)) return 'YAML reads this * as an alias. Put the value in quotes.';
  return sentences[code] ?? `Invalid YAML: ${message.replace(/\.$/, '')}.`;
}

function isStrayAlias(message: string): boolean {
  return message.startsWith('Unexpected alias');
}

/** Whether settings may have been read in another group than they were meant in. */
export function isMisread(errors: readonly YAMLError[]): boolean {
  return errors.some(({ code }) => !harmless.has(code));
}

/**
 * Drops the errors that follow from others. After a tab, the parser finds fault with the indentation of correct lines.
 * In a schedule without quotes, it does so with each asterisk.
 */
export function withoutConsequences(all: readonly YAMLError[]): readonly YAMLError[] {
  const errors = all.filter(({ message }, i) => !isStrayAlias(message) || message !== all[i - 1]?.message);

  const isTab = ({ code }: YAMLError): boolean => code === 'TAB_AS_INDENT';
  const firstTab = errors.find(isTab);

  return firstTab === undefined ? errors : errors.filter((error) => isTab(error) || error.pos[0] < firstTab.pos[0]);
}
