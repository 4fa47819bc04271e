import { posix } from 'node:path';
import { attempt } from '../../../../foundation/base/index.ts';

interface Rule {
  readonly pattern: string;
  readonly isException: boolean;
  readonly expression: RegExp | undefined;
}

const wildcards: Readonly<Record<string, string>> = { '**/': '(.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };

/** The rules of a `.dockerignore`. Paths are relative to the context. */
export class DockerIgnore {
  readonly #rules: readonly Rule[];

  constructor(text: string) {
    const lines = text.split(/[\r\n]/).filter((line) => !line.startsWith('#') && line.trim() !== '');
    this.#rules = lines.map((line) => ruleOf(line.trim()));
  }

  /** The last rule that matches the path or one of its folders decides. */
  isIgnored(path: string): boolean {
    return this.#rules.findLast(({ expression }) => expression?.test(path))?.isException === false;
  }

  /** Whether an exception may bring back something of an ignored folder. */
  hasExceptionIn(folder: string): boolean {
    const starts = this.#rules
      .filter(({ isException }) => isException)
      .map(({ pattern }) => pattern.split(/[*?[\\]/)[0]!);
    return starts.some((start) => start.startsWith(`${folder}/`) || folder.startsWith(start));
  }

  /** Whether an exception names this very path. */
  isRequested(path: string): boolean {
    return this.#rules.some(({ isException, pattern }) => isException && pattern === path);
  }
}

function ruleOf(line: string): Rule {
  const pattern = posix.normalize(line.replace(/^!\s*/, '')).replaceAll(/^\/|\/$/g, '');
  const source = pattern.replaceAll(/\*\*\/?|\[[^\]]+\]|\\?./g, (piece) => {
    if (/^\[./.test(piece)) return piece;
    return wildcards[piece] ?? piece.at(-1)!.replace(/\W/, '\\$&');
  });

  // An invalid range matches nothing here, and the build reports it.
  return { pattern, isException: line.startsWith('!'), expression: attempt(() => new RegExp(`^${source}(/|$)`)) };
}
