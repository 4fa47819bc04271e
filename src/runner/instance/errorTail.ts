import { errorLengthMax, errorTailBytesMax } from '../limits.ts';

const error = /^(([A-Z]\w*)?(Error|Exception)\b|\[Error:|error:|ERROR:)/;

/** Errors whose cause is a rule for instances, and what to change. */
const advice: readonly (readonly [RegExp, string])[] = [
  [/EADDRINUSE|[Aa]ddress already in use|listen EACCES/, 'It must listen on the port in PORT, not on a fixed one'],
  [
    // A recursive mkdir of Node says ENOENT in a read-only folder.
    /EROFS|[Rr]ead-only file system|EACCES: permission denied|ENOENT.*mkdir|Errno 13|SQLITE_(CANTOPEN|READONLY)|readonly database|unable to open database/,
    'The files of a release are read-only: write to the folder in TMPDIR, or to a store',
  ],
];

/** The end of what an instance or a run prints, where it says why it fails. */
export class ErrorTail {
  #text = '';

  append(chunk: Buffer): void {
    this.#text = (this.#text + String(chunk)).slice(-errorTailBytesMax);
  }

  /** How it ended, and the reason that it gave: the last line with an error, or the last one. */
  explain(ending: string): string {
    const lines = this.#text.split('\n').map((line) => line.trim());
    this.#text = '';
    const printed = lines.filter((line) => line !== '' && !line.startsWith('npm notice'));
    const reason = printed.findLast((line) => error.test(line)) ?? printed.at(-1);
    if (reason === undefined) return ending;
    const hint = advice.find(([pattern]) => pattern.test(reason))?.[1];
    return `${ending}, ${reason.slice(0, errorLengthMax)}${hint === undefined ? '' : `. ${hint}`}`;
  }
}
