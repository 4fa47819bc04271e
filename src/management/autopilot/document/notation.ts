import { addressForms, locationOf } from '../../backup/index.ts';
import type { SettingValue } from '../index.ts';
import { baseDomainLengthMax, pathLengthMax, urlLengthMax } from './limits.ts';

/** How a document writes the values of a setting. */
export interface Notation {
  /** The valid values, such as `10% to 100%`. */
  readonly allowed: string;
  /** A document may write it as a YAML list, whose entries are then joined by commas. */
  readonly isList?: true;
  /** The value in a text; undefined if it is invalid. */
  parse(text: string): SettingValue | undefined;
  print(value: SettingValue): string;
  /** The valid text that was probably meant, for a text that is invalid. */
  guess(text: string): string | undefined;
  /** Returns what a message quotes of a text, if that is not all: the invalid entry of a list. */
  excerpt?(text: string): string;
  /** Returns a sentence about the wrong part of an invalid text, without its secrets. */
  fault?(text: string): string | undefined;
  /** Returns a text without its secrets. */
  masked?(text: string): string;
}

interface Unit {
  readonly spellings: RegExp;
  readonly factor: number;
  readonly shown: string;
  /** From this value on the unit is used to print. */
  readonly from: number;
}

const byteUnits: readonly Unit[] = [
  { spellings: /^ti?b?$/i, factor: 2 ** 40, shown: 'TB', from: 2 ** 40 },
  { spellings: /^gi?b?$/i, factor: 2 ** 30, shown: 'GB', from: 2 ** 30 },
  { spellings: /^mi?b?$/i, factor: 2 ** 20, shown: 'MB', from: 2 ** 20 },
  { spellings: /^ki?b?$/i, factor: 2 ** 10, shown: 'KB', from: 2 ** 10 },
  { spellings: /^b(ytes?)?$/i, factor: 1, shown: 'B', from: 0 },
];

const timeUnits: readonly Unit[] = [
  { spellings: /^d(ays?)?$/i, factor: 86_400_000, shown: 'd', from: 2 * 86_400_000 },
  { spellings: /^h(ours?)?$/i, factor: 3_600_000, shown: 'h', from: 3_600_000 },
  { spellings: /^m(in(ute)?s?)?$/i, factor: 60_000, shown: 'min', from: 2 * 60_000 },
  { spellings: /^s(ec(ond)?s?)?$/i, factor: 1_000, shown: 's', from: 1_000 },
  { spellings: /^ms$/i, factor: 1, shown: 'ms', from: 0 },
];

export interface Bounds {
  readonly min: number;
  readonly max: number;
  /** The value that the word `never` stands for, if it is valid. */
  readonly never?: number;
}

/** A share of a whole, such as `70%`. */
export function share(bounds: Bounds): Notation {
  return number(bounds, (text) => [`${text}%`, `${Number(text) * 100}%`], {
    parse: (text) => {
      const percent = /^(\d+(\.\d+)?) ?%$/.exec(text)?.[1];
      return percent === undefined ? undefined : Number(percent) / 100;
    },
    print: (value) => `${Number((value * 100).toPrecision(4))}%`,
  });
}

/** A number of bytes, such as `256 MB`. A megabyte has 1,024 kilobytes, however it is spelled. */
export function size(bounds: Bounds): Notation {
  return number(bounds, (text) => [`${text} MB`], measure(byteUnits));
}

/** A time, such as `60 s` or `1 h 30 min`. */
export function duration(bounds: Bounds, unit: 's' | 'h' | 'd'): Notation {
  return number(bounds, (text) => [`${text} ${unit}`], measure(timeUnits));
}

/** A number of bytes in an hour, such as `100 GB per hour`. */
export function bytesPerHour(bounds: Bounds): Notation {
  return number(
    bounds,
    (text) => [`${text} per hour`, `${text} GB per hour`],
    per(/( per | ?\/ ?)h(our)?$/i, 'hour', measure(byteUnits)),
  );
}

/** A number in a second, such as `5000 per second`. */
export function perSecond(bounds: Bounds): Notation {
  return number(bounds, (text) => [`${text} per second`], per(/( per | ?\/ ?)s(ec(ond)?)?$/i, 'second', plainNumber));
}

export function wholeNumber(bounds: Bounds): Notation {
  return number(bounds, () => [], plainNumber);
}

/** One of several words and numbers, in any case. */
export function choice(values: readonly SettingValue[]): Notation {
  const texts = values.map(String);
  return {
    allowed: `${texts.slice(0, -1).join(', ')} or ${texts.at(-1)}`,
    parse: (text) => values[texts.indexOf(text.toLowerCase())],
    print: String,
    guess: () => undefined,
  };
}

/** The absolute path of a folder. */
export const folder: Notation = {
  allowed: 'an absolute path, such as /srv/backups',
  parse: (text) => (/^\/[^\0\n]*$/.test(text) && text.length <= pathLengthMax ? text : undefined),
  print: String,
  guess: () => undefined,
};

export const domainPattern = /^([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)*[a-z0-9]([a-z0-9-]*[a-z0-9])?$/;

export const domainName: Notation = {
  allowed: 'a domain, such as apps.example.org',
  parse(text) {
    const name = text.toLowerCase();
    return name.length <= baseDomainLengthMax && name.includes('.') && domainPattern.test(name) ? name : undefined;
  },
  print: String,
  guess: (text) => domainName.parse(text.replaceAll(/^https?:\/\/|\*\.|[./]$/g, ''))?.toString(),
};

/** A URL, which may have a login. */
export const webAddress: Notation = {
  allowed: 'an http or https URL',
  parse(text) {
    const isValid = /^https?:\/\/[^\s/]+([/?]\S*)?$/.test(text) && text.length <= urlLengthMax && URL.canParse(text);
    return isValid ? text : undefined;
  },
  print: String,
  guess: () => undefined,
  masked: (text) => withoutLogin(withoutPath(text)),
};

/** A bucket with its login, or a path. */
export const repositoryAddress: Notation = {
  allowed: addressForms,
  parse: (text) => (locationOf(text) === undefined ? undefined : text),
  print: String,
  guess: () => undefined,
  masked: withoutLogin,
};

function withoutLogin(text: string): string {
  return text.replace(/^(\w+:\/\/|(?!\/)).*@/s, '$1(hidden)@');
}

/** The path of a webhook is its password. */
function withoutPath(text: string): string {
  return text.replace(/(?<![:/])[/?].+/s, '/(hidden)');
}

interface NumberText {
  parse(text: string): number | undefined;
  print(value: number): string;
}

const plainNumber: NumberText = {
  parse: (text) => (/^\d{1,15}$/.test(text) ? Number(text) : undefined),
  print: String,
};

/** `guesses`: suggestions for an invalid text. */
function number(
  { min, max, never }: Bounds,
  guesses: (text: string) => readonly string[],
  { parse, print }: NumberText,
): Notation {
  const valid = (text: string): number | undefined => {
    if (never !== undefined && text.toLowerCase() === 'never') return never;
    const value = parse(text.replace(/\s+/g, ' '));
    return value !== undefined && value >= min && value <= max ? value : undefined;
  };
  return {
    allowed: `${print(min).replace(/ per .*/, '')} to ${print(max)}${never === undefined ? '' : ', or never'}`,
    parse: valid,
    print: (value) => (value === never ? 'never' : print(Number(value))),
    guess: (text) => guesses(text).find((one) => valid(one) !== undefined),
  };
}

/** Numbers with units. Several are added: `1 h 30 min`. */
function measure(units: readonly Unit[]): NumberText {
  const factorOf = (name: string): number => units.find(({ spellings }) => spellings.test(name))?.factor ?? Number.NaN;
  return {
    parse: (text) => {
      if (!/^(\d+(\.\d+)? ?[a-z]+ ?)+$/i.test(text)) return undefined;
      const parts = [...text.matchAll(/([\d.]+) ?([a-z]+)/gi)];
      const sum = parts.reduce((before, [, amount, name = '']) => before + Number(amount) * factorOf(name), 0);
      return Number.isNaN(sum) ? undefined : Math.round(sum);
    },
    print: (value) => {
      const large = units.filter(({ from }) => value >= from);
      const unit = large.find(({ factor }) => isShort(value / factor)) ?? large[0]!;
      return `${Number((value / unit.factor).toFixed(2))} ${unit.shown}`;
    },
  };
}

/** Whether an amount is shown exactly in a few digits: `1.5 GB` and `90 s`, but not `97656.25 KB`. */
function isShort(amount: number): boolean {
  return amount < 10_000 && Math.abs(amount - Number(amount.toFixed(2))) < 1e-9;
}

function per(ending: RegExp, period: string, { parse, print }: NumberText): NumberText {
  return {
    parse: (text) => (ending.test(text) ? parse(text.replace(ending, '')) : undefined),
    print: (value) => `${print(value)} per ${period}`,
  };
}
