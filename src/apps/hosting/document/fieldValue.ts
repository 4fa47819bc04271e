/** A value in `selfman.yaml`, or under `x-selfman` in a Compose file. */
export interface FieldValue {
  readonly format: 'selfman' | 'compose';
  /** Each of these four is undefined if the value has another shape. A single value is also a `list`. */
  readonly text: string | undefined;
  readonly list: readonly string[] | undefined;
  readonly items: readonly FieldValue[] | undefined;
  readonly entries: readonly (readonly [name: string, value: FieldValue, ...unknown[]])[] | undefined;
  /** The value as an error names it. Variables are not replaced, because they may be secret. */
  readonly shown: string;
  report(problem: string): void;
}

/** Returns the texts of a list, or of a single value with commas; undefined if there is anything else in it. */
export function listIn({ text, items }: Pick<FieldValue, 'text' | 'items'>): readonly string[] | undefined {
  if (text !== undefined) return text === '' ? [] : text.split(/\s*,\s*/);

  const texts = items?.map((item) => item.text);
  return texts?.every((one) => one !== undefined) ? texts : undefined;
}
