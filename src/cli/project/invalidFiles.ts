import type { ComposeProblem } from '../../apps/hosting/document/index.ts';
import { Exit } from '../core/exit.ts';
import { counted } from '../core/format.ts';

/** Ends the program with all problems in the files of an application, each with its place and its line. */
export class InvalidFiles extends Exit {
  readonly problems: readonly ComposeProblem[];

  /** `textOf` returns an empty text for a file whose lines must not be shown. */
  constructor(problems: readonly ComposeProblem[], textOf: (file: string) => string, warnings: readonly string[] = []) {
    const listed = problems.map((problem) => withLine(problem, textOf(problem.file)));
    super(2, [...warnings, ...listed, `${counted(problems.length, 'problem')}. Nothing was deployed.`].join('\n'));

    this.problems = problems;
  }
}

function withLine({ file, line, column, text }: ComposeProblem, content: string): string {
  const shown = content.split(/\r?\n/)[line - 1]?.trimEnd() ?? '';
  return `${file}:${line}:${column}: ${text}${shown === '' ? '' : `\n${String(line).padStart(6)} | ${shown}`}`;
}
