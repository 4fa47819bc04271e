import { errorLengthMax, errorTailBytesMax, hiddenLengthMin } from './limits.ts';

const error = /^(([A-Z]\w*)?(Error|Exception)\b|\[Error:|error:|ERROR:|FATAL:|PANIC:)/;
const goPanic = /^(panic|fatal error): /;
const goFrame = /\.go:\d+( \+0x|$)/m;
const postgresNameLengthMax = 63;

/** Errors that are caused by a rule for instances, each with advice. */
const processAdvice: readonly (readonly [RegExp, string])[] = [
  [/EADDRINUSE|[Aa]ddress already in use|listen EACCES/, 'It must listen on the port in PORT, not on a fixed one'],
  [
    // Node's recursive mkdir fails with ENOENT in a read-only folder.
    /EROFS|[Rr]ead-only file system|EACCES: permission denied|ENOENT.*mkdir|Errno 13|SQLITE_(CANTOPEN|READONLY)|readonly database|unable to open database/,
    'The files of a release are read-only: write to the folder in TMPDIR, to a store, or to a folder that keep names',
  ],
];

/** The last output of an instance or a run, which usually explains a failure. */
export class ErrorTail {
  readonly #advice: typeof processAdvice;
  #text = '';
  /** The last panic of Go. Its stack may be longer than the tail. */
  #panic: string | undefined;

  /** The default advice does not hold for containers. */
  constructor(advice = processAdvice) {
    this.#advice = advice;
  }

  append(chunk: Buffer): void {
    const text = this.#text + String(chunk);
    if (text.includes('panic: ') || text.includes('fatal error: '))
      this.#panic = text.split('\n').findLast((line) => goPanic.test(line)) ?? this.#panic;

    this.#text = text.slice(-errorTailBytesMax);
  }

  /**
   * Appends the reason to `ending`: the panic before a stack of Go, the last line with an error, or else the last line.
   * It hides `secrets`, because the result is stored. `withoutProgramOutput` finds the reason by its place after `ending`.
   */
  explain(ending: string, secrets: readonly string[] = []): string {
    const lines = this.#text.split('\n').map((line) => line.trim());
    const panic = goFrame.test(this.#text) ? this.#panic : undefined;
    this.#text = '';
    this.#panic = undefined;

    const printed = lines.filter((line) => line !== '' && !line.startsWith('npm notice'));
    const reason = panic ?? printed.findLast((line) => error.test(line)) ?? printed.at(-1);
    if (reason === undefined) return ending;

    const hint = this.#advice.find(([pattern]) => pattern.test(reason))?.[1];
    const shown = withoutSecrets(reason, secrets);
    return `${ending}, ${shown.slice(0, errorLengthMax)}${hint === undefined ? '' : `. ${hint}`}`;
  }
}

/** Also hides the password in each URL, such as that of a database. */
function withoutSecrets(line: string, values: readonly string[]): string {
  const texts = values.flatMap((value) => value.split(/[\r\n]/)).map((text) => text.trim());
  // PostgreSQL prints a value without quotes as an unknown name: in lower case, and cut.
  const forms = texts.flatMap((text) => [text, text.toLowerCase(), text.toLowerCase().slice(0, postgresNameLengthMax)]);
  const longestFirst = forms.filter(({ length }) => length >= hiddenLengthMin).sort((a, b) => b.length - a.length);
  const hidden = longestFirst.reduce((rest, text) => rest.replaceAll(text, '***'), line);

  return hidden.replace(/(:\/\/[^\s/:@]*:)[^\s/@]+@/g, '$1***@');
}
