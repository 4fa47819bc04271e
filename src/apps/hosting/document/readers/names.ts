import type { Value } from '../appDocument.ts';
import type { Advice } from '../fieldRow.ts';

export const appNamePattern = /^[a-z][a-z0-9-]{0,40}$/;

const namesAdvice = 'Use small letters, digits and dashes, a letter first.';

export function readName({ text = '' }: Value, target: { name: string }): Advice {
  target.name = text;
  return appNamePattern.test(text) ? undefined : namesAdvice;
}

/** Reads a group whose names people choose. */
export function readNamed(group: Value, add: (name: string, value: Value) => void): Advice {
  const { entries } = group;
  if (entries === undefined) return 'Write names with their settings.';

  const seen = new Set<string>();
  for (const [name, value, at] of entries) {
    if (!appNamePattern.test(name)) value.report(`Invalid name ${name}. ${namesAdvice}`, at);
    else if (seen.has(name)) value.report(`${name} is there twice. Remove one of them.`, at);
    else add(name, value);
    seen.add(name);
  }

  return undefined;
}
