import { flatten, type GivenSettings, type SettingPath, unflatten } from '../index.ts';
import { dnsProvider } from './dnsNotation.ts';
import { fields } from './fields.ts';
import { mailAddress } from './mailNotation.ts';
import { repositoryAddress, webAddress } from './notation.ts';

/** Stands for a secret. It is no URL, so no version stores it. */
const mask = '(hidden)';

/** The first line of a masked document. */
export const maskedHeading = '# URLs and comments are hidden, because this login may not set the policy.';

/** A URL is often the password of its service. */
function isSecret(path: SettingPath): boolean {
  return [webAddress, repositoryAddress, dnsProvider, mailAddress].includes(fields[path].notation);
}

/** Returns the settings with masks for their secrets. Those of a later version are left out, because they may be secret. */
export function maskedSettings(settings: GivenSettings): GivenSettings {
  const known = [...flatten(settings)].filter(([path]) => Object.hasOwn(fields, path));
  return unflatten(new Map(known.map(([path, value]) => [path, isSecret(path) ? mask : value])));
}

/**
 * Returns a document without secrets. YAML can escape and fold a URL, and a comment can hold a former one. So a document
 * that may have any is written anew from its values.
 */
export function maskedDocument(text: string, settings: GivenSettings): string {
  const masked = flatten(maskedSettings(settings));
  const hasSecrets = [...flatten(settings)].some(([path, value]) => masked.get(path) !== value);
  const hasUrlInComment = text.split(/[\r\n]/).some((line) => /[/?@]/.test(/#.*/s.exec(line)?.[0] ?? ''));
  if (!hasSecrets && !hasUrlInComment) return text;

  const lines = [...masked].map(([path, value]) => `${fields[path].name}: ${fields[path].notation.print(value)}`);
  return `${[maskedHeading, ...lines].join('\n')}\n`;
}
