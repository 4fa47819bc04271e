import { failure, type Result, success } from '../../foundation/base/index.ts';

/** Returns the value of a variable; undefined if it has none. `isOptional`: the reference handles that case itself. */
export type LookUp = (name: string, isOptional: boolean) => string | undefined;

interface Reference {
  readonly name: string;
  /** Such as `:-`. */
  readonly operator: string | undefined;
  readonly operand: readonly Piece[];
}

type Piece = string | Reference;

const depthMax = 20;
const startPattern = /\$\$|\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)(?:\}|(:?[-+?]))|\$\{|[^${}]+|./sy;

/** The secrets with this prefix belong to one release. They hold the values that `deploy` has read from local files. */
export const releaseValuePrefix = 'SELFMAN_VALUE_';

class InvalidReference extends Error {}

/** Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and the other forms of the Compose specification. Values stay as they are. */
export function expand(template: string, lookUp: LookUp): Result<string, string> {
  return orProblem(() => textOf(piecesIn(template, { at: 0 }, 0), lookUp));
}

/** Returns all variables that a template may use. */
export function referencesIn(
  template: string,
): Result<readonly { readonly name: string; readonly isOptional: boolean }[], string> {
  const all = (pieces: readonly Piece[]): readonly Reference[] =>
    pieces.flatMap((piece) => (typeof piece === 'string' ? [] : [piece, ...all(piece.operand)]));

  return orProblem(() =>
    all(piecesIn(template, { at: 0 }, 0)).map((one) => ({ name: one.name, isOptional: isOptional(one) })),
  );
}

/** Returns the template that expands to a text. */
export function asTemplate(text: string): string {
  return text.replaceAll('$', () => '$$');
}

function orProblem<T>(read: () => T): Result<T, string> {
  try {
    return success(read());
  } catch (error) {
    if (error instanceof InvalidReference) return failure(error.message);
    throw error;
  }
}

/** Reads to the end of the template, or within a reference to its closing brace. */
function piecesIn(template: string, cursor: { at: number }, depth: number): readonly Piece[] {
  if (depth > depthMax) throw new InvalidReference(`references are nested more than ${depthMax} times`);

  const pieces: Piece[] = [];
  let openBraces = 0;

  while (cursor.at < template.length) {
    startPattern.lastIndex = cursor.at;
    const [text, bare, name = bare, operator] = startPattern.exec(template)!;
    cursor.at += text.length;

    if (text === '${') throw new InvalidReference('a reference is invalid. Write $$ for a dollar sign');
    if (text === '{') openBraces++;
    if (text === '}' && depth > 0 && openBraces-- === 0) return pieces;

    if (name === undefined) pieces.push(text === '$$' ? '$' : text);
    else pieces.push({ name, operator, operand: operator === undefined ? [] : piecesIn(template, cursor, depth + 1) });
  }

  if (depth > 0) throw new InvalidReference('a reference has no closing brace');
  return pieces;
}

function isOptional({ operator }: Reference): boolean {
  return operator !== undefined && !operator.endsWith('?');
}

function textOf(pieces: readonly Piece[], lookUp: LookUp): string {
  return pieces.map((piece) => (typeof piece === 'string' ? piece : resolve(piece, lookUp))).join('');
}

function resolve(reference: Reference, lookUp: LookUp): string {
  const { name, operator, operand } = reference;
  const value = lookUp(name, isOptional(reference));
  if (operator === undefined) return value ?? '';

  const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
  if (operator.endsWith('+')) return isSet ? textOf(operand, lookUp) : '';
  if (isSet) return value;

  const text = textOf(operand, lookUp);
  if (operator.endsWith('-')) return text;
  throw new InvalidReference(`the variable ${name} has no value${text === '' ? '' : `: ${text}`}`);
}
