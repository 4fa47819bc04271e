import { z } from 'zod';
import { postgresMajorMin } from '../../index.ts';
import { allowedExtensions } from '../../service/index.ts';
import type { Value } from '../appDocument.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import { pathLengthMax } from '../limits.ts';
import { settingProblem } from './postgresSettings.ts';

/** Popular extensions that would let the role out of its database. */
const unsafePattern = /^(\w+_fdw|dblink|adminpack|pl\w+u|pg_cron|pg_net|http)$/;

export const postgresSchema = z.object({
  version: z.number().int().min(postgresMajorMin).optional(),
  extensions: z.array(z.enum(allowedExtensions)).max(allowedExtensions.length).optional(),
  settings: z
    .record(z.string().max(pathLengthMax), z.string().max(pathLengthMax))
    .refine((all) => Object.entries(all).every(([setting, text]) => settingProblem(setting, text) === undefined))
    .optional(),
});

export function readStore({ text = '' }: Value, service: OpenService): Advice {
  service.kind = 'store';

  if (/^postgres(ql)?$/i.test(text)) service.engine = 'postgres';
  else if (text.toLowerCase() !== 'redis') return 'Use redis or postgres.';
  return undefined;
}

export function readVersion({ text = '' }: Value, service: OpenService): Advice {
  if (!/^\d\d$/.test(text) || Number(text) < postgresMajorMin)
    return `Use a major version of PostgreSQL from ${postgresMajorMin} on, such as 18.`;

  service.postgres = { ...service.postgres, version: Number(text) };
  return undefined;
}

export function readExtensions({ list }: Value, service: OpenService): Advice {
  if (list === undefined) return 'Write a list of names, such as [vector].';

  const extensions = [...new Set(list.map((name) => (name === 'pgvector' ? 'vector' : name)))];
  const refused = extensions.find((name) => !allowedExtensions.includes(name));
  if (refused === undefined) {
    service.postgres = { ...service.postgres, extensions };
    return undefined;
  }

  if (unsafePattern.test(refused)) return `${refused} could reach the machine or other databases. Remove it.`;
  return `${refused} is not supported. These are: ${allowedExtensions.join(', ')}.`;
}

export function readSettings({ entries }: Value, service: OpenService): Advice {
  if (entries === undefined) return 'Write names with their values, such as { work_mem: 16MB }.';

  const settings = new Map<string, string>();
  for (const [name, value, at] of entries) {
    const text = value.text ?? '';
    const problem = settings.has(name) ? `${name} is there twice. Remove one of them.` : settingProblem(name, text);
    if (problem === undefined) settings.set(name, text);
    else value.report(problem, at);
  }

  service.postgres = { ...service.postgres, settings: Object.fromEntries(settings) };
  return undefined;
}
