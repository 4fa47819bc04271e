import { flatten, type GivenSettings } from '../index.ts';
import { fields } from './fields.ts';

/** Writes a document from its values. The settings of `disabledGroups`, such as `backup`, become comments. */
export function documentOf(settings: GivenSettings, disabledGroups: readonly string[]): string {
  const lines = [...flatten(settings)].map(([path, value]) => {
    const { name, notation } = fields[path];
    const isDisabled = disabledGroups.some((group) => name.startsWith(`${group}.`));
    return `${isDisabled ? '#' : ''}${name}: ${JSON.stringify(notation.print(value))}\n`;
  });

  return lines.join('');
}
