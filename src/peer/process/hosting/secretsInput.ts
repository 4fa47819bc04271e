import { z } from 'zod';
import { releaseValuePrefix } from '../../../apps/hosting/index.ts';
import { attempt, failure, type Result, success } from '../../../foundation/base/index.ts';
import { secretsBytesMax } from '../core/limits.ts';
import type { SecretChanges } from './appAdmin.ts';

/** The values of secrets by their names; null removes one. */
const secretsSchema = z.record(
  z.string(),
  z
    .string()
    .nullable()
    .transform((value) => value ?? undefined),
);

export function parseSecrets(json: string): Result<SecretChanges, string> {
  if (Buffer.byteLength(json) > secretsBytesMax) return failure(`they have more than ${secretsBytesMax} bytes`);

  const values = secretsSchema.safeParse(attempt(() => JSON.parse(json)));
  if (!values.success) return failure('the body is no JSON object with a text or null for each name');

  const reserved = Object.keys(values.data).find((secret) => secret.startsWith(releaseValuePrefix));
  if (reserved !== undefined)
    return failure(`names that begin with ${releaseValuePrefix} are reserved. Rename ${reserved}`);

  const binary = Object.keys(values.data).find((secret) => values.data[secret]?.includes('\0'));
  return binary === undefined ? success(values.data) : failure(`${binary} has a zero byte, which no variable can hold`);
}
