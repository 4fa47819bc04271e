import { z } from 'zod';
import { commitTextLengthMax } from '../../../management/httpApi/index.ts';
import { type AppPlan, domainsMax, type Job, localVariablesName, partsMax, releaseValuePrefix } from '../index.ts';
import type { StoredService } from '../service/index.ts';
import { hostNameSchema, portSchema } from './containers/containerSchema.ts';
import type { FieldTable, OpenService } from './fieldRow.ts';
import { appFields, jobFields, nameSchema, serviceFields, variableSchema } from './fields.ts';
import { localValuesMax, textLengthMax } from './limits.ts';
import { urlPathSchema } from './readers/routeFields.ts';

/** Returns the schemas of all fields that the settings of a table stand for, in the order of its rows. */
function shapeOf<Target>(table: FieldTable<Target>): z.ZodRawShape {
  return Object.assign({}, ...Object.values(table).map(({ stored }) => stored));
}

/** The compiler checks the type of each field in its row. `fields.test.ts` checks that no field is missing. */
function objectOf<Target>(shape: z.ZodRawShape): z.ZodType<Target> {
  return z.object(shape) as z.ZodType<Target>;
}

const service = objectOf<StoredService>({ name: nameSchema, ...shapeOf<OpenService>(serviceFields) });
const job = objectOf<Job>({ name: nameSchema, ...shapeOf(jobFields) });

const flag = z.literal(true).optional();
const givenDomain = z.object({
  service: nameSchema,
  domain: hostNameSchema,
  path: urlPathSchema.optional(),
  port: portSchema.optional(),
  hasOwnPort: flag,
  isInherited: flag,
});
const remembered = z.object({
  domains: z
    .array(givenDomain)
    .max(partsMax * domainsMax)
    .optional(),
  baseDomain: hostNameSchema.optional(),
  hasPathsAsVolumes: flag,
  dropsPrivileges: flag,
  followsHints: flag,
});

/** The peer derives the kept folder of a container from its mounts. */
function isConsistent({
  kind,
  container,
  keep,
  keepList,
  isolation,
  replacement,
  mayBeDatabase,
  path,
  publicPorts = [],
  extraAddresses,
}: StoredService): boolean {
  if (extraAddresses !== undefined && path === '') return false;
  if (container === undefined && extraAddresses?.some(({ port }) => port !== undefined)) return false;

  const mayBeStore = replacement !== undefined || mayBeDatabase;
  if (mayBeStore && (container === undefined || path !== '' || publicPorts.length > 0)) return false;
  if (keepList !== undefined && !keepList.paths.includes(keep ?? '')) return false;

  const hasFittingPorts = publicPorts.every(({ target }) => (target === undefined) === (container === undefined));
  if (container === undefined) return hasFittingPorts && (kind === 'program' || publicPorts.length === 0);

  return hasFittingPorts && kind === 'program' && keep === undefined && isolation === 'any';
}

/** The secrets of one release, which a client has read from its own files and variables. */
export const valuesSchema = z
  .record(
    variableSchema.startsWith(releaseValuePrefix),
    z
      .string()
      .max(textLengthMax)
      .refine((text) => !text.includes('\0')),
  )
  .refine((values) => Object.keys(values).filter((name) => name !== localVariablesName).length <= localValuesMax);

const commitText = z.string().max(commitTextLengthMax).optional();

export const commitSchema = z.object({
  hash: z.string().regex(/^[\da-f]{40,64}$/),
  hasChanges: flag,
  author: commitText,
  subject: commitText,
});

/** The plan that a client sends with the files of a release. */
export const planSchema = objectOf<AppPlan>({
  services: z.array(service.refine(isConsistent, 'Its settings do not fit its kind')).max(partsMax),
  jobs: z.array(job).max(partsMax),
  ...shapeOf(appFields),
  hasAllSecrets: flag,
  remembered: remembered.optional(),
  commit: commitSchema.optional(),
});
