import type { Template } from '../../../service/index.ts';
import { splitCommand } from '../../containers/commandWords.ts';
import { containerSchema, variableNameSchema } from '../../containers/containerSchema.ts';
import { checkMsMax, wordsMax } from '../../limits.ts';
import { readEnvFile } from '../model/envFile.ts';
import { checkKeys } from '../model/keys.ts';
import { isMissing, privateFileOf } from '../model/localFiles.ts';
import { at, isNull, type Setting } from '../model/setting.ts';
import { checked, entriesOf, flagOf, invalid, itemsOf, millisecondsOf, numberOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';

/** The keys for commands and variables. `environment` wins over `env_file`, so it is read later. */
export const processKeys: Readonly<Record<string, ReadKey>> = {
  entrypoint: (setting, draft) => (draft.container.entrypoint = templatesOf(wordsOf(setting, draft), draft)),
  command: (setting, draft) => (draft.container.command = templatesOf(wordsOf(setting, draft), draft)),
  env_file: readEnvFiles,
  environment: readEnvironment,
  healthcheck: readHealthCheck,
};

/** With these variables, Coolify's templates mark the service and the port for requests. */
export const httpHintPattern = /^SERVICE_(?<form>FQDN|URL)_(?<site>.+?)(?:_(?<port>\d+))?$/;

/** The value of such a variable may be the path of its site. */
export const sitePathPattern = /^\/[\w./-]*$/;

/** A variable without a value takes it from the shell. Returns undefined if it stays unset, which is no mistake. */
export function withValue(variable: Setting, { variables, remembered }: Draft): Setting | undefined {
  const isSite = httpHintPattern.test(variable.key);
  const needsAddress = isSite && remembered.followsHints && sitePathPattern.test(variable.text ?? '');
  if (!isNull(variable) && !needsAddress) return variable;

  const found = variables.get(variable.key);
  return found.text === undefined ? undefined : { ...variable, ...found, textOffset: 0, isPrivate: true };
}

export function wordsOf(command: Setting, { findings }: Draft): readonly Setting[] {
  if (command.text === undefined) return itemsOf(command);

  const split = splitCommand(command.text);
  if (!split.ok) invalid(command, split.error);

  const { words, rest } = split.value;
  if (rest !== '')
    findings.note(command, `${command.key} ends before ${rest[0]}, as in Compose. For a shell, write sh -c`);

  const written = command.written?.split(/\s+/) ?? [];
  return words.map((text) => ({ ...command, text, isPrivate: command.isPrivate && !written.includes(text) }));
}

function templatesOf(words: readonly Setting[], { templates }: Draft): readonly Template[] {
  if (words.length > wordsMax) invalid(words[0]!, `Use at most ${wordsMax} words.`);
  return words.map((word, index) => templates.of(word, `${word.key} ${index}`));
}

function readEnvFiles(list: Setting, draft: Draft): void {
  const { project, findings, variables, environment, definition } = draft;
  const own = entriesOf(at(definition, 'environment')).flatMap(({ key, text }) =>
    text === undefined ? [] : [[key, text] as const],
  );
  const values = new Map<string, string>();

  const paths = findings.each(itemsOf(list), (entry) => {
    if (entry.entries) checkKeys(entry, { honoured: 'path required format' }, findings);

    const path = at(entry, 'path') ?? entry;
    const format = at(entry, 'format');
    if (format && format.text !== 'raw') invalid(format, 'Use raw, or remove the line.');
    if (!flagOf(at(entry, 'required'), true) && isMissing(path, project)) return undefined;

    const file = privateFileOf(path, project);
    readEnvFile({ ...file, isRaw: format !== undefined }, values, variables.with(new Map(own)));
    return file.path;
  });

  const common = { place: list.place, folder: '', isPrivate: true, envFile: paths.join(' or ') };
  for (const [key, text] of values) environment.set(key, { ...common, key, text });
}

function readEnvironment(group: Setting, draft: Draft): void {
  for (const variable of entriesOf(group)) {
    checked(variable, variableNameSchema, variable.key, 'Write NAME=value.');

    const known = withValue(variable, draft);
    if (known === undefined) draft.environment.delete(variable.key);
    else draft.environment.set(variable.key, known);
  }
}

function readHealthCheck(group: Setting, draft: Draft): void {
  const keys = { honoured: 'test interval timeout retries start_period disable', ignored: 'start_interval' };
  checkKeys(group, keys, draft.findings);

  // To Docker, zero means the default.
  const read = (key: string, parse: (setting: Setting, msMax: number) => number): number | undefined => {
    const setting = at(group, key);
    return (setting && draft.findings.attempt(() => parse(setting, checkMsMax))) || undefined;
  };

  const check = {
    intervalMs: read('interval', millisecondsOf),
    timeoutMs: read('timeout', millisecondsOf),
    startPeriodMs: read('start_period', millisecondsOf),
    retries: read('retries', numberOf),
    test: flagOf(at(group, 'disable')) ? ['NONE'] : testOf(at(group, 'test'), draft),
  };
  draft.container.check = checked(group, containerSchema.shape.check, check, 'Use a whole number of retries.');
}

function testOf(test: Setting | undefined, draft: Draft): readonly Template[] | undefined {
  if (test?.text !== undefined) return ['CMD-SHELL', ...templatesOf([test], draft)];

  const [kind, ...words] = itemsOf(test);
  if (kind === undefined) return undefined;
  if (!/^(NONE|CMD|CMD-SHELL)$/.test(kind.text ?? '')) invalid(kind, 'Begin the list with CMD, CMD-SHELL or NONE.');

  return [kind.text!, ...templatesOf(words, draft)];
}
