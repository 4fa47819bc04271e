import { postgresMajorMin } from '../index.ts';
import { allowedExtensions, type PostgresOptions } from '../service/index.ts';
import type { Field, Value } from './appDocument.ts';
import { settingProblem } from './postgresSettings.ts';

type Add = (options: PostgresOptions) => undefined;

/** Popular extensions that would let the role out of its database. */
const unsafePattern = /^(\w+_fdw|dblink|adminpack|pl\w+u|pg_cron|pg_net|http)$/;

/** Returns the fields of a database. They write to `service.postgres`. */
export function postgresFields(service: { postgres?: PostgresOptions | undefined }): Record<string, Field> {
  const add: Add = (options) => {
    service.postgres = { ...service.postgres, ...options };
  };

  return {
    version: { read: (value) => readVersion(value, add) },
    extensions: { read: (value) => readExtensions(value, add) },
    settings: { alsoCalled: ['parameters'], read: (value) => readSettings(value, add) },
  };
}

function readVersion({ text = '' }: Value, add: Add): string | undefined {
  if (!/^\d\d$/.test(text) || Number(text) < postgresMajorMin)
    return `Use a major version of PostgreSQL from ${postgresMajorMin} on, such as 18.`;
  return add({ version: Number(text) });
}

function readExtensions({ list }: Value, add: Add): string | undefined {
  if (list === undefined) return 'Write a list of names, such as [vector].';

  const extensions = [...new Set(list.map((name) => (name === 'pgvector' ? 'vector' : name)))];
  const refused = extensions.find((name) => !allowedExtensions.includes(name));
  if (refused === undefined) return add({ extensions });

  if (unsafePattern.test(refused)) return `${refused} could reach the machine or other databases. Remove it.`;
  return `${refused} is not supported. These are: ${allowedExtensions.join(', ')}.`;
}

function readSettings({ entries }: Value, add: Add): string | undefined {
  if (entries === undefined) return 'Write names with their values, such as { work_mem: 16MB }.';

  const settings = new Map<string, string>();
  for (const [name, value, at] of entries) {
    const text = value.text ?? '';
    const problem = settings.has(name) ? `${name} is there twice. Remove one of them.` : settingProblem(name, text);
    if (problem === undefined) settings.set(name, text);
    else value.report(problem, at);
  }

  return add({ settings: Object.fromEntries(settings) });
}
