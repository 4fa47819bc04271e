import { StringDecoder } from 'node:string_decoder';
import { lineLengthMax, outputLengthMax } from './limits.ts';

/** The IDs of layers. */
const noisePattern = /^(--> )?[0-9a-f]{11,64}$/;

/** Passes the output of a build on in lines. */
export class BuildOutput {
  readonly #say: (line: string) => void;
  readonly #decoder = new StringDecoder();
  #unfinished = '';
  #length = 0;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  add(chunk: Buffer): void {
    if (this.#length > outputLengthMax) return;

    const lines = (this.#unfinished + this.#decoder.write(chunk)).split(/[\r\n]/);
    this.#unfinished = lines.at(-1)!.length > lineLengthMax ? '' : lines.pop()!;
    for (const line of lines) if (line !== '' && !noisePattern.test(line)) this.#say(line);

    this.#length += chunk.length;
    if (this.#length > outputLengthMax) this.#say('further output of the build is not shown');
  }
}
