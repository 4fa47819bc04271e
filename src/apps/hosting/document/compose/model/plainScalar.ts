import type { Setting } from './setting.ts';

/** Returns the text that Compose makes of a null, a flag or a number without quotes; undefined for other values. */
export function plainScalarOf(written: string): Pick<Setting, 'text' | 'isNumber'> | undefined {
  if (/^(|~|null|Null|NULL)$/.test(written)) return {};
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(written)) return { text: written.toLowerCase() };

  const digits = written.replaceAll(/(?!^)_/g, '');
  const text = integerIn(digits) ?? fractionIn(digits);
  return text === undefined ? undefined : { text, isNumber: true };
}

/** A leading zero makes a number octal. */
function integerIn(text: string): string | undefined {
  const [, sign, digits] = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;

  const size = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  return size < 2n ** 64n ? String(sign === '-' ? -size : size) : undefined;
}

function fractionIn(text: string): string | undefined {
  const number = Number(text);
  if (!/^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(text) || !Number.isFinite(number)) return undefined;

  const hasExponent = number !== 0 && (Math.abs(number) < 1e-4 || Math.abs(number) >= 1e6);
  return hasExponent ? number.toExponential().replace(/(?<=e[-+])\d$/, '0$&') : String(number);
}
