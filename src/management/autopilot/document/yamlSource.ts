import { type Document, LineCounter, parseAllDocuments, parseDocument } from 'yaml';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { problemsMax } from './limits.ts';
import { withoutLookalikes } from './lookalikes.ts';
import { plainYaml } from './pastedText.ts';
import type { Problem } from './problem.ts';
import { isMisread, syntaxProblem, withoutConsequences } from './syntaxProblem.ts';

/** `single`: one document with the standard tags. `stream`: any number of documents, with tags such as `!reset`. */
type YamlForm = 'single' | 'stream';

/** The part of a line before its value: indentation, dashes of lists, and a name. */
const beforeValuePattern = /^[ -]*(\w[\w.-]*:?)?$/;

/** A parsed YAML file that a person has written or pasted. All its values are texts, and names may repeat. */
export class YamlSource {
  readonly documents: readonly Document.Parsed[];
  readonly syntaxProblems: readonly Problem[];
  /** Whether names may be in an invalid place only because the parser misunderstood the lines before. */
  readonly isMisread: boolean;
  readonly #text: string;
  readonly #form: YamlForm;
  readonly #lines = new LineCounter();

  constructor(text: string, form: YamlForm) {
    this.#text = plainYaml(text);
    this.#form = form;

    const options = { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, lineCounter: this.#lines } as const;
    this.documents = form === 'single' ? [parseDocument(this.#text, options)] : parseAllDocuments(this.#text, options);

    const errors = this.documents.flatMap((document) => withoutConsequences(document.errors));
    const warnings = form === 'single' ? this.documents[0]!.warnings : [];
    this.syntaxProblems = [...errors, ...warnings].map((error) => this.problemAt(error.pos[0], syntaxProblem(error)));
    this.isMisread = isMisread(errors);
  }

  /** `offset`: as in the range of a node. */
  placeOf(offset: number): Pick<Problem, 'line' | 'column'> {
    const { line, col: column } = this.#lines.linePos(offset);
    return { line, column };
  }

  problemAt(offset: number, text: string): Problem {
    return { ...this.placeOf(offset), text };
  }

  /**
   * Returns the problems to show, in the order of their lines. Lookalikes cause problems that a person cannot see, so
   * they are named instead. `reread` returns the problems that remain without them.
   */
  explain(problems: readonly Problem[], reread: (corrected: YamlSource) => readonly Problem[]): readonly Problem[] {
    const { plain, found } = withoutLookalikes(this.#text);
    const plainLines = plain.split('\n');

    // A value may contain any character, so a lookalike there is only named in a line with a problem.
    const faultyLines = new Set(problems.map(({ line }) => line));
    const isSuspect = ({ line, column }: Problem): boolean =>
      faultyLines.has(line) || beforeValuePattern.test(plainLines[line - 1]!.slice(0, column - 1));
    const suspects = found.map(({ at, problem }) => this.problemAt(at, problem)).filter(isSuspect);
    if (suspects.length === 0) return sorted(problems);

    const lines = this.#text.split('\n');
    for (const { line } of suspects) lines[line - 1] = plainLines[line - 1]!;

    return sorted([...suspects, ...reread(new YamlSource(lines.join('\n'), this.#form))]);
  }
}

/** Reads a file with one document. `read` returns all problems, also those of the syntax, and may be called twice. */
export function readYaml<T>(
  text: string,
  read: (source: YamlSource) => { readonly value: T; readonly problems: readonly Problem[] },
): Result<T, readonly Problem[]> {
  const source = new YamlSource(text, 'single');
  const { value, problems } = read(source);
  if (problems.length === 0) return success(value);

  return failure(source.explain(problems, (corrected) => read(corrected).problems).slice(0, problemsMax));
}

function sorted(problems: readonly Problem[]): readonly Problem[] {
  return problems.toSorted((a, b) => a.line - b.line || a.column - b.column);
}
