import { addressPartsOf, asUsed, type Job, ownVariables, referencesIn, urlVariablesOf } from '../../index.ts';
import type { StoredService } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';

type Part = Pick<Job, 'name' | 'uses' | 'environment' | 'secrets'> &
  Partial<Pick<StoredService, 'kind' | 'keep' | 'container'>>;

/** Reports the references in the `environment` of a service or a job that would have no value. */
export function checkReferences(part: Part, services: readonly StoredService[], environment: Value): void {
  const known = variablesFor(part, services);

  for (const value of environment.items ?? environment.entries?.map(([, one]) => one) ?? []) {
    const found = referencesIn(value.exactText ?? '');
    if (!found.ok) value.report(`Invalid value ${value.shown}: ${found.error}.`);

    const unknown = found.ok && found.value.find(({ name, isOptional }) => !isOptional && !known.includes(name));
    if (unknown)
      value.report(
        `Unknown variable ${unknown.name}. List it under secrets, write $$ for a dollar sign, or use ${known.join(', ')}.`,
      );
  }
}

/** Returns the variables with a default, which a secret may replace although the part does not list it. */
export function optionalSecretsOf(part: Part, services: readonly StoredService[]): readonly string[] {
  const known = variablesFor(part, services);
  return [...new Set(Object.values(part.environment).flatMap(namesIn))].filter((name) => !known.includes(name));
}

/** Reports a value that looks like a reference, for a file without `references`. A key would be that guessable text. */
export function checkLiteralValues(part: Part, services: readonly StoredService[], environment: Value): void {
  const known = variablesFor(part, services);
  const hasReference = (text: string): boolean =>
    namesIn(text).some((name) => known.includes(name) || text.includes(`\${${name}`));

  const [name] = Object.entries(part.environment).find(([, text]) => hasReference(text)) ?? [];
  if (name !== undefined)
    environment.report(
      `${part.name} would get ${name} as it is written in environment. At the top of the file, add references: true to replace its variables, or references: false to keep the text.`,
    );
}

function namesIn(template: string): readonly string[] {
  const found = referencesIn(template);
  return found.ok ? found.value.map(({ name }) => name) : [];
}

function variablesFor(
  { kind, uses, secrets, keep, container }: Part,
  services: readonly StoredService[],
): readonly string[] {
  const used = services.filter(({ name }) => uses.includes(name));
  const addresses = used.flatMap((one) => [...urlVariablesOf(asUsed(one)), ...Object.values(addressPartsOf(one.name))]);
  const ofProcess = container === undefined ? ['PATH', 'HOME', 'TMPDIR', ...(keep ? ['DATA_DIR'] : [])] : [];

  // A job has no port, and the id of a start is chosen after the references are replaced.
  const missing = ['APP_START_ID', ...(kind === undefined ? ['PORT', 'HOST'] : container ? ['HOST'] : [])];
  return [...ownVariables.filter((name) => !missing.includes(name)), ...ofProcess, ...addresses, ...secrets];
}
