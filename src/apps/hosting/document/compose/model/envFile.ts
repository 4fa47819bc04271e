import { refuse } from './findings.ts';
import type { Place } from './setting.ts';
import type { Variables } from './variables.ts';

export interface EnvFile {
  readonly path: string;
  readonly text: string;
  /** Its values have no quotes, comments or references. */
  readonly isRaw?: boolean;
}

const statementPattern =
  /\s+|#[^\n]*|(?:export[ \t]+)?(?<name>[\p{L}\p{N}_.[\]-]+)[ \t]*(?:[=:][^\S\n]*(?:'(?<single>(?:[^'\\]|\\.)*)'|"(?<double>(?:[^"\\]|\\.)*)"|(?<plain>[^'"\s][^\n]*|(?=\n|$)))|(?=\n|$))/gsuy;
const rawPattern = /\s+|#[^\n]*|(?<name>[^\s=]+)(?:=(?<raw>[^\n]*)|(?=\n|$))/gy;
const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  $: '$$',
  '"': '"',
  '\\': '\\',
};

/** Adds the variables of a file in the syntax of Compose to `values`. They may refer to those that are there already. */
export function readEnvFile(file: EnvFile, values: Map<string, string>, outer: Variables): void {
  const text = file.text.replace(/^\ufeff/, '').replaceAll(/\r\n?/g, '\n');
  const variables = outer.with(values, file.path);
  let place: Place = { file: file.path, line: 1, column: 1 };
  let end = 0;

  for (const { 0: statement, groups = {} } of text.matchAll(file.isRaw ? rawPattern : statementPattern)) {
    const { name } = groups;
    const value = name === undefined ? undefined : (valueIn(groups, variables, place) ?? variables.get(name).text);
    if (value !== undefined) values.set(name!, value);

    end += statement.length;
    place = { ...place, line: place.line + statement.split('\n').length - 1 };
  }

  if (end < text.length) refuse({ place }, 'Invalid line. Write NAME=value, and close its quotes.');
}

function valueIn(
  { raw, single, double, plain }: Readonly<Record<string, string>>,
  variables: Variables,
  place: Place,
): string | undefined {
  const template =
    double?.replaceAll(/\\(0(?!000)[0-3][0-7]{2}|.)/gs, unescaped) ?? plain?.replace(/ #.*/, '').trimEnd();
  if (template !== undefined) return variables.interpolate(template, place).text;

  return raw ?? single?.replaceAll(/\\(.)/gs, (all, letter) => (letter === "'" ? letter : all));
}

/** `code`: one letter, or an octal number. */
function unescaped(sequence: string, code: string): string {
  return code.length > 1 ? String.fromCharCode(Number.parseInt(code, 8)) : (escapes[code] ?? sequence);
}
