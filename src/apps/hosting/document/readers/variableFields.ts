import { similarTo } from '../../../../management/autopilot/document/index.ts';
import { type AppPlan, isReservedSecret, variablePattern } from '../../index.ts';
import type { Value } from '../appDocument.ts';
import type { Advice, Open, OpenPart, Reading } from '../fieldRow.ts';
import { valueLengthMax } from '../limits.ts';
import { withLiteralCommand } from './containerFields.ts';
import { checkLiteralValues, checkReferences, optionalSecretsOf } from './referencesField.ts';

export function readDependencies(value: Value, part: OpenPart, { services, later }: Reading): Advice {
  const { list } = value;
  if (list === undefined) return 'Write a list of services.';

  part.uses = list;
  later.push(() => {
    const others = services.map(({ name }) => name).filter((name) => name !== part.name);
    const unknown = list.find((name) => !others.includes(name));
    if (unknown !== undefined) value.report(`${part.name} depends on ${unknown}. ${suggestionFor(unknown, others)}`);
  });

  return undefined;
}

function suggestionFor(name: string, others: readonly string[]): string {
  const similar = similarTo(
    name,
    others.map((other) => [other, other] as const),
  );
  if (similar !== undefined) return `Did you mean ${similar}?`;
  return others.length === 0 ? 'There is no other service.' : `There are ${others.join(', ')}.`;
}

/** Reads a group of names and values, or a list of lines such as `NAME=value`. */
export function readEnvironment(value: Value, part: OpenPart, reading: Reading): Advice {
  reading.later.push(() => addReferences(part, value, reading));

  const lines = value.items?.map(({ exactText = '' }) => exactText.split(/=(.*)/s) as [string, string?]);
  const pairs = lines ?? value.entries?.map(([name, one]) => [name, one.exactText] as const);
  if (pairs === undefined) return 'Write names with their values.';

  for (const [name, text] of pairs) {
    if (!variablePattern.test(name)) return `${name} is no name of a variable.`;
    if (text === undefined || text.length > valueLengthMax) return `${name} needs a value in one line.`;
  }

  part.environment = Object.fromEntries(pairs) as Record<string, string>;
  return undefined;
}

function addReferences(part: OpenPart, environment: Value, { services, hasReferences }: Reading): void {
  if (hasReferences === undefined) checkLiteralValues(part, services, environment);
  if (!hasReferences) return;

  checkReferences(part, services, environment);
  part.references = optionalSecretsOf(part, services);
  if (part.container !== undefined) part.container = withLiteralCommand(part.container);
}

export function readReferences({ text = '' }: Value, reading: Reading): Advice {
  reading.hasReferences = /^true$/i.test(text);
  return /^(true|false)$/i.test(text) ? undefined : 'Use true or false.';
}

export function readSecrets({ list }: Value, part: OpenPart): Advice {
  if (!list?.every((name) => variablePattern.test(name)))
    return 'Write a list of names, such as [API_KEY]. selfman secrets set gives them their values.';

  part.secrets = list;
  return undefined;
}

export function readBuildSecrets({ list }: Value, file: Open<Pick<AppPlan, 'buildSecrets'>>): Advice {
  if (!list?.every((name) => variablePattern.test(name)))
    return 'Write a list of names, such as [NPM_TOKEN]. selfman secrets set gives them their values.';

  const reserved = list.find(isReservedSecret);
  if (reserved !== undefined) return `No build gets ${reserved}. Use a secret with another name.`;

  if (list.length > 0) file.buildSecrets = list;
  return undefined;
}
