import { z } from 'zod';
import {
  domainsMax,
  instancesMax,
  partsMax,
  postgresMajorMin,
  releaseValuePrefix,
  startMsMost,
  variablePattern,
} from '../index.ts';
import { allowedExtensions } from '../service/index.ts';
import { appNamePattern } from './appFile.ts';
import { containerSchema, hostNameSchema, portSchema, replacementSchema } from './containers/containerSchema.ts';
import { areApart, isKeepable } from './keepField.ts';
import {
  backlogKeyLengthMax,
  backlogKeysMax,
  bodyBytesMax,
  commandLengthMax,
  entriesMax,
  keptPathsMax,
  pathLengthMax,
  perInstanceMax,
  publicPortsMax,
  ratePeriodMsMax,
  ratePeriodMsMin,
  rateRequestsMax,
  ratesMax,
  secretsMax,
  textLengthMax,
  valueLengthMax,
} from './limits.ts';
import { isWithin } from './paths.ts';
import { settingProblem } from './postgresSettings.ts';

const name = z.string().regex(appNamePattern);
const command = z.string().max(commandLengthMax);
const path = z.string().max(pathLengthMax);
const count = z.number().int().min(1).max(instancesMax);
const variable = path.regex(variablePattern);
const surroundings = {
  uses: z.array(name).max(partsMax),
  environment: z.record(z.string(), z.string().max(valueLengthMax)),
  secrets: z.array(z.string().max(pathLengthMax)).max(secretsMax),
  references: z.array(variable).max(secretsMax).optional(),
  memoryBytes: z.number().int().min(0),
};
const postgres = z.object({
  version: z.number().int().min(postgresMajorMin).optional(),
  extensions: z.array(z.enum(allowedExtensions)).max(allowedExtensions.length).optional(),
  settings: z
    .record(path, path)
    .refine((all) => Object.entries(all).every(([setting, text]) => settingProblem(setting, text) === undefined))
    .optional(),
});
const rate = z.object({
  method: path,
  path: path.startsWith('/'),
  requests: z.number().int().min(1).max(rateRequestsMax),
  periodMs: z.number().min(ratePeriodMsMin).max(ratePeriodMsMax),
});

const service = z.object({
  name,
  kind: z.enum(['program', 'files', 'store']),
  engine: z.literal('postgres').optional(),
  postgres: postgres.optional(),
  keep: path.refine(isKeepable).optional(),
  keepList: z.object({ paths: z.array(path.refine(isKeepable)).max(keptPathsMax).refine(areApart) }).optional(),
  container: containerSchema.optional(),
  replacement: replacementSchema.optional(),
  aliases: z.array(hostNameSchema).max(entriesMax).optional(),
  protocol: z.literal('tcp').optional(),
  publicPorts: z
    .array(z.object({ published: portSchema, target: portSchema.optional() }))
    .max(publicPortsMax)
    .optional(),
  command,
  folder: path.refine(isWithin),
  path,
  check: path,
  isCheckExplicit: z.literal(true).optional(),
  fallback: path.refine(isWithin),
  domains: z.array(path).max(domainsMax),
  instances: z.object({ min: count, max: count }),
  goalMs: z.number().min(0),
  backlog: z
    .object({
      keys: z.array(z.string().max(backlogKeyLengthMax)).max(backlogKeysMax),
      perInstance: z.number().int().min(1).max(perInstanceMax),
    })
    .optional(),
  rates: z.array(rate).max(ratesMax).optional(),
  bodyBytesMax: z.number().int().min(1).max(bodyBytesMax).optional(),
  stopMs: z.number().min(0),
  startMs: z.number().min(0).max(startMsMost).optional(),
  isolation: z.enum(['any', 'none']),
  ...surroundings,
});

/** The peer derives the kept folder of a container from its mounts. */
function isConsistent({
  kind,
  container,
  keep,
  keepList,
  isolation,
  replacement,
  path,
  publicPorts = [],
}: z.infer<typeof service>): boolean {
  if (replacement !== undefined && (container === undefined || path !== '' || publicPorts.length > 0)) return false;
  if (keepList !== undefined && !keepList.paths.includes(keep ?? '')) return false;

  const hasFittingPorts = publicPorts.every(({ target }) => (target === undefined) === (container === undefined));
  if (container === undefined) return hasFittingPorts && (kind === 'program' || publicPorts.length === 0);

  return hasFittingPorts && kind === 'program' && keep === undefined && isolation === 'any';
}

/** The secrets of one release, which a client has read from its own files and variables. */
export const valuesSchema = z
  .record(
    variable.startsWith(releaseValuePrefix),
    z
      .string()
      .max(textLengthMax)
      .refine((text) => !text.includes('\0')),
  )
  .refine((values) => Object.keys(values).length <= secretsMax);

/** The plan that a client sends with the files of a release. */
export const planSchema = z.object({
  services: z.array(service.refine(isConsistent)).max(partsMax),
  jobs: z.array(z.object({ name, command, schedule: z.string().max(pathLengthMax), ...surroundings })).max(partsMax),
  prepare: command,
  shell: z.literal('bash').optional(),
  hasAllSecrets: z.literal(true).optional(),
});
