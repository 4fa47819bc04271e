import { z } from 'zod';
import { allowedExtensions, instancesMax, partsMax, postgresMajorMin, startMsMost } from '../index.ts';
import { appNamePattern, isWithin } from './appFile.ts';
import { isKeepable } from './keepField.ts';
import {
  backlogKeyLengthMax,
  backlogKeysMax,
  commandLengthMax,
  pathLengthMax,
  perInstanceMax,
  secretsMax,
  valueLengthMax,
} from './limits.ts';
import { settingProblem } from './postgresSettings.ts';

const name = z.string().regex(appNamePattern);
const command = z.string().max(commandLengthMax);
const path = z.string().max(pathLengthMax);
const count = z.number().int().min(1).max(instancesMax);
const surroundings = {
  uses: z.array(name).max(partsMax),
  environment: z.record(z.string(), z.string().max(valueLengthMax)),
  secrets: z.array(z.string().max(pathLengthMax)).max(secretsMax),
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

/** The plan that a client sends with the files of a release. */
export const planSchema = z.object({
  services: z
    .array(
      z.object({
        name,
        kind: z.enum(['program', 'files', 'store']),
        engine: z.literal('postgres').optional(),
        postgres: postgres.optional(),
        keep: path.refine(isKeepable).optional(),
        command,
        folder: path.refine(isWithin),
        path,
        check: path,
        isCheckExplicit: z.literal(true).optional(),
        fallback: path.refine(isWithin),
        domains: z.array(path).max(partsMax),
        instances: z.object({ min: count, max: count }),
        goalMs: z.number().min(0),
        backlog: z
          .object({
            keys: z.array(z.string().max(backlogKeyLengthMax)).max(backlogKeysMax),
            perInstance: z.number().int().min(1).max(perInstanceMax),
          })
          .optional(),
        stopMs: z.number().min(0),
        startMs: z.number().min(0).max(startMsMost).optional(),
        isolation: z.enum(['any', 'none']),
        ...surroundings,
      }),
    )
    .max(partsMax),
  jobs: z.array(z.object({ name, command, schedule: z.string().max(pathLengthMax), ...surroundings })).max(partsMax),
  prepare: command,
  shell: z.literal('bash').optional(),
  hasAllSecrets: z.literal(true).optional(),
});
