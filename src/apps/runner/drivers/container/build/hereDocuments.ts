import { shellWord } from '../../../../../foundation/base/index.ts';
import { digestOf, hexOf } from '../images/imageStore.ts';
import { expandDocument, type Variables } from './expansion.ts';
import { type Instruction, wordsOf } from './instructions.ts';

/** The name of the further build context that has the files. */
export const documentsContext = 'here-documents';
/** `/dev` is no part of a layer. */
const scriptPath = '/dev/shm/here-document';

/** Rewrites instructions with here-documents, which `buildah` reads only from version 1.33 on. */
export class HereDocuments {
  /** Texts by their paths in `documentsContext`. */
  readonly files = new Map<string, string>();

  rewrite(instruction: Instruction, variables: Variables): readonly Instruction[] {
    if (instruction.documents.length === 0) return [instruction];
    if (instruction.keyword === 'RUN') return [{ ...instruction, rest: commandOf(instruction) }];

    const words = wordsOf(instruction.rest);
    const target = words.at(-1);
    const flags = [...instruction.flags, `--from=${documentsContext}`];

    return words.slice(0, -1).map((word) => {
      const document = instruction.documents.find(({ marker }) => marker === word);
      if (document === undefined) return { ...instruction, rest: `${word} ${target}` };

      const text = document.isLiteral ? document.text : expandDocument(document.text, variables);
      return { ...instruction, keyword: 'COPY', flags, rest: `${this.#add(document.name, text)} ${target}` };
    });
  }

  #add(name: string, text: string): string {
    const path = `${hexOf(digestOf(Buffer.from(text)))}/${name.replaceAll(/[^\w.+@-]|^\.+$/g, '_')}`;
    this.files.set(path, text);

    return path;
  }
}

/** Returns one line for the shell of the stage. */
function commandOf({ rest, documents }: Instruction): string {
  const { marker, text } = documents[0]!;
  if (rest !== marker) return evaluating([rest, ...documents.map((one) => one.text + one.name)].join('\n'));

  const interpreter = /^#!(.+)/.exec(text)?.[1];
  if (interpreter === undefined) return evaluating(text);

  return `${printing(text)} > ${scriptPath} && ${interpreter} ${scriptPath} && rm -f ${scriptPath}`;
}

function evaluating(script: string): string {
  return `eval "$(${printing(script)})"`;
}

/** A newer `buildah` must not find a here-document in the result. */
function printing(text: string): string {
  return `printf %b ${shellWord(text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('<<', '<\\0074'))}`;
}
