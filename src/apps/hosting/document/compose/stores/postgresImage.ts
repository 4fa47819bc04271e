import { failure, type Result, success } from '../../../../../foundation/base/index.ts';
import { icuMajorMin, postgresMajorMin } from '../../../index.ts';
import type { Replacement, Template } from '../../../service/index.ts';
import { isPostgresImage } from '../../../service/index.ts';
import { ownerSchema } from '../../containers/containerSchema.ts';
import type { Draft } from '../service/draft.ts';

/** The variables that change the server, and the values with which they change nothing for its clients. */
const serverVariables = /^(POSTGRES_(INITDB_\w+|(USER|DB)_FILE)|PGPORT|LANG|LC_\w+|TZ)$/;
const harmlessValues = /^(|--data-checksums|5432|(Etc\/)?UTC|C\.UTF-8)$/;
/** Bitnami's image has names of its own. */
const passwordVariables = /^(POSTGRES(QL)?_PASSWORD(_FILE)?|ALLOW_EMPTY_PASSWORD)$/;
const superuserPattern = /\b(createuser|pg_dumpall|pg_basebackup|create\s+(role|user|extension)|alter\s+system)\b/i;

/** Reads the variables of the official image. Fails with the reason why it must stay a container. */
export function postgresReplacement(
  draft: Draft,
  others: readonly Draft[],
  version: number | undefined,
): Result<Replacement, string> {
  const { container, environment } = draft;
  if (version !== undefined && version < postgresMajorMin)
    return failure(`it is older than version ${postgresMajorMin}`);
  if (!/^(postgres)?$/.test(container.command?.join(' ') ?? '')) return failure('it has a command of its own');

  const variable = [...environment.values()].find(
    ({ key, text = '' }) => serverVariables.test(key) && !harmlessValues.test(text),
  );
  if (variable !== undefined) return failure(`it sets ${variable.key}`);

  const administrator = others.find(needsSuperuser);
  if (administrator !== undefined) return failure(`${administrator.service.name} seems to need a superuser`);

  const sortsByLanguage = hasEnglishOrder(draft) || undefined;
  if (sortsByLanguage && version !== undefined && version < icuMajorMin)
    return failure(`below version ${icuMajorMin} a managed database would sort text differently`);

  const role = environment.get('POSTGRES_USER')?.text || 'postgres';
  const owner = ownerSchema.safeParse({
    role,
    database: environment.get('POSTGRES_DB')?.text || role,
    sortsByLanguage,
  }).data;
  if (owner === undefined) return failure('the name of its user or its database is a secret, reserved or unusual');

  const password = passwordOf(draft);
  return password === undefined
    ? failure('it has no POSTGRES_PASSWORD')
    : success({ engine: 'postgres', version, owner, password });
}

/** The official image and those derived from it refuse to create a database without a password. */
export function warnOfEmptyPassword({ service, container, environment, definition, findings }: Draft): void {
  const has = (name: string): boolean => Boolean(environment.get(name)?.text);
  const isTrusting = environment.get('POSTGRES_HOST_AUTH_METHOD')?.text === 'trust';
  const hasPassword = [...environment.keys()].some((name) => passwordVariables.test(name) && has(name));
  const isServer = isPostgresImage(container.source) && container.entrypoint === undefined;
  if (!isServer || isTrusting || hasPassword) return;

  findings.note(
    environment.get('POSTGRES_PASSWORD') ?? definition,
    `warning: POSTGRES_PASSWORD of ${service.name} is empty, so a new database does not start. Give it a value`,
  );
}

/** The images have the locale `en_US.utf8`, for which the C library of Alpine has no order. */
function hasEnglishOrder({ container: { source }, environment }: Draft): boolean {
  const isAlpine = source.kind === 'registry' && source.reference.includes('alpine');
  return !isAlpine && ['LANG', 'LC_ALL', 'LC_COLLATE'].every((name) => environment.get(name)?.text !== 'C.UTF-8');
}

function needsSuperuser({ container, templates }: Draft): boolean {
  const { entrypoint = [], command = [] } = container;
  return [...entrypoint, ...command, ...templates.values.values()].some((text) => superuserPattern.test(text));
}

function passwordOf({ service, container, environment }: Draft): Template | undefined {
  if (environment.get('POSTGRES_HOST_AUTH_METHOD')?.text === 'trust') return '';

  const file = container.mounts.find(({ target }) => target === environment.get('POSTGRES_PASSWORD_FILE')?.text);
  return (file?.kind === 'text' ? file.text : service.environment['POSTGRES_PASSWORD']) || undefined;
}
