import type { ZodType } from 'zod';
import { quoted } from '../../../../../management/autopilot/document/index.ts';
import { parseComposeTime } from '../../composeTime.ts';
import { refuse } from './findings.ts';
import { isNull, membersOf, type Setting, secretMark } from './setting.ts';

export function invalid(setting: Setting, advice: string): never {
  return refuse(
    setting,
    `Invalid ${quoted(setting.key)}${setting.written ? `: ${quoted(setting.written)}` : ''}. ${advice}`,
  );
}

/** Returns a text that may refer to secrets of the application. */
export function markedTextOf(setting: Setting): string {
  return setting.text ?? invalid(setting, 'Write a single value.');
}

export function textOf(setting: Setting): string {
  const [text = '', secret] = markedTextOf(setting).split(secretMark);
  if (secret === undefined) return text;

  return refuse(setting, `The secret ${secret} cannot be used in ${setting.key}. Set it in the shell or in .env.`);
}

/** A single value counts as a list of one. */
export function itemsOf(setting: Setting | undefined): readonly Setting[] {
  if (setting === undefined || isNull(setting)) return [];
  return setting.entries === undefined ? (setting.items ?? [setting]) : invalid(setting, 'Write a list.');
}

export function entriesOf(setting: Setting | undefined): readonly Setting[] {
  if (setting === undefined || isNull(setting)) return [];
  return setting.entries === undefined ? invalid(setting, 'Write names with their values.') : membersOf(setting);
}

export function flagOf(setting: Setting | undefined, byDefault = false): boolean {
  if (setting === undefined) return byDefault;
  if (/^(true|y|yes|on)$/i.test(textOf(setting))) return true;

  return /^(false|n|no|off)$/i.test(textOf(setting)) ? false : invalid(setting, 'Use true or false.');
}

export function numberOf(setting: Setting): number {
  return /^-?(\d+|\d*\.\d+)$/.test(textOf(setting)) ? Number(setting.text) : invalid(setting, 'Use a number.');
}

export function millisecondsOf(setting: Setting, msMax: number): number {
  const ms = parseComposeTime(textOf(setting)) ?? invalid(setting, 'Use a time such as 30s or 1m30s.');
  return ms <= msMax ? ms : invalid(setting, `Use at most ${msMax / 1_000}s.`);
}

export function bytesOf(setting: Setting): number {
  const [, count, unit = ' '] = /^(\d+(?:\.\d+)?) ?(?:([kmgt])i?)?b?$/.exec(textOf(setting).toLowerCase()) ?? [];
  if (count === undefined) invalid(setting, 'Use a size such as 512m or 2g.');

  return Math.floor(Number(count) * 1024 ** ' kmgt'.indexOf(unit));
}

export function modeOf(setting: Setting): number {
  const mode = Number(setting.isNumber ? setting.text : `0o${textOf(setting).replace(/^0o/, '')}`);
  return Number.isInteger(mode) && mode >= 0 && mode <= 0o7777 ? mode : invalid(setting, 'Use a mode such as 0440.');
}

/** Returns a value that was read from a setting, if the peers would accept it. */
export function checked<T>(setting: Setting, schema: ZodType<T>, value: unknown, advice: string): T {
  const parsed = schema.safeParse(value);
  return parsed.success ? parsed.data : invalid(setting, advice);
}
