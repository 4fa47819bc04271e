/** Why a text is not a valid path. */
export interface PathError {
  /** The position of the first invalid character, counted from 1. */
  readonly position: number;
  /** The full message: the path, the position, what was expected and what was found. */
  readonly text: string;
}

/** Thrown within `parsePath`, which returns it as a failure. */
export class PathSyntaxError extends Error {
  readonly error: PathError;

  constructor(error: PathError) {
    super(error.text);
    this.error = error;
  }
}

export interface Token {
  readonly kind: 'sign' | 'name' | 'number' | 'text' | 'end';
  readonly text: string;
  /** Position of the token, counted from 0. */
  readonly at: number;
}

const tokens =
  /\s*(?:(::|\/\/|\.\.|!=|<=|>=|[/.@[\]()|&\\=<>*])|([\p{L}_$][\p{L}\p{N}_$-]*\*?)|(-?\d+(?:\.\d+)?)|'([^']*)'|"([^"]*)")/uy;

/** Reads the tokens of a path in order. */
export class PathReader {
  readonly #source: string;
  #token: Token;
  #end = 0;

  constructor(source: string) {
    this.#source = source;
    this.#token = this.#read();
  }

  get next(): Token {
    return this.#token;
  }

  get afterNext(): Token {
    const token = this.#token;
    const end = this.#end;
    this.#token = this.#read();

    const after = this.#token;
    this.#token = token;
    this.#end = end;
    return after;
  }

  isAt(...signs: readonly string[]): boolean {
    return this.#token.kind === 'sign' && signs.includes(this.#token.text);
  }

  take(): Token {
    const token = this.#token;
    this.#token = this.#read();
    return token;
  }

  /** Skips the next token if it is `sign`. Returns whether it was. */
  skip(sign: string): boolean {
    if (!this.isAt(sign)) return false;
    this.take();
    return true;
  }

  require(sign: string): void {
    if (!this.skip(sign)) this.refuse(sign);
  }

  refuse(expected: string, token: Token = this.#token): never {
    const position = token.at + 1;
    const found = token.kind === 'end' ? 'it ends' : `there is ${this.#source.slice(token.at, token.at + 20)}`;
    throw new PathSyntaxError({
      position,
      text: `${this.#source} at ${position}: expected ${expected}, and ${found}`,
    });
  }

  #read(): Token {
    const start = this.#end;
    tokens.lastIndex = start;

    const match = tokens.exec(this.#source);
    const rest = this.#source.slice(start);
    const at = start + (rest.length - rest.trimStart().length);
    if (match === null) {
      if (rest.trim() !== '') this.refuse('a name, a value or a sign', { kind: 'sign', text: '', at });
      return { kind: 'end', text: '', at: this.#source.length };
    }

    this.#end = tokens.lastIndex;
    const [, sign, name, number, single, double] = match;
    if (sign !== undefined) return { kind: 'sign', text: sign, at };
    if (name !== undefined) return { kind: 'name', text: name, at };
    if (number !== undefined) return { kind: 'number', text: number, at };
    return { kind: 'text', text: (single ?? double)!, at };
  }
}
