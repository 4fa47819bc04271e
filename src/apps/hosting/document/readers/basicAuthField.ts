import { z } from 'zod';
import { variablePattern } from '../../index.ts';
import {
  type AuthUser,
  bcryptCostMax,
  isPublic,
  mayServePages,
  nameOfPort,
  passwordFormOf,
  publicPortsOf,
  type StoredService,
} from '../../service/index.ts';
import type { Advice, OpenService } from '../fieldRow.ts';
import type { FieldValue } from '../fieldValue.ts';
import { authNameLengthMax, authUsersMax, pathLengthMax } from '../limits.ts';

const nameSchema = z
  .string()
  .max(authNameLengthMax)
  .regex(/^[^:\p{Cc}]+$/u);
const hashSchema = z.string().refine((text) => ['bcrypt', 'apr1'].includes(passwordFormOf(text)));
const secretSchema = z.string().max(pathLengthMax).regex(variablePattern);
const userSchema = z.union([
  z.strictObject({ name: nameSchema, hash: hashSchema }),
  z.strictObject({ name: nameSchema, secret: secretSchema }),
]);

export const basicAuthSchema = z.array(userSchema).min(1).max(authUsersMax);

/** Its problems quote no value, because that may be a password. */
export function readBasicAuth(group: FieldValue, service: OpenService): Advice {
  const { entries = [] } = group;
  if (entries.length === 0 || entries.length > authUsersMax) {
    group.report(`Invalid basic_auth. Write 1 to ${authUsersMax} users, such as alice: { secret: ALICE_PASSWORD }.`);
    return undefined;
  }

  service.basicAuth = entries.flatMap(([name, value]): AuthUser[] => {
    const user = userSchema.safeParse(userOf(name, value)).data;
    if (user === undefined) value.report(`Invalid user in basic_auth. ${adviceFor(name, value)}`);

    return user === undefined ? [] : [user];
  });
  return undefined;
}

function userOf(name: string, { text, entries = [] }: FieldValue): unknown {
  if (text !== undefined) return { name, hash: text };

  const [key, secret] = entries[0] ?? [];
  return entries.length === 1 && key === 'secret' ? { name, secret: secret?.text } : undefined;
}

function adviceFor(name: string, { format }: FieldValue): string {
  if (!nameSchema.safeParse(name).success)
    return `Use a name of up to ${authNameLengthMax} characters without a colon.`;

  const dollars = format === 'compose' ? ' Write $$ for each $ of a hash.' : '';
  return `Write { secret: NAME }, or an htpasswd hash: apr1, or bcrypt with a cost up to ${bcryptCostMax}.${dollars}`;
}

/** Returns why the password of a service would not keep clients out; undefined if it does, or if there is none. */
export function basicAuthProblem(service: StoredService): string | undefined {
  const { name, basicAuth, container } = service;
  if (basicAuth === undefined) return undefined;
  if (!isPublic(service))
    return `Service ${name} gets no HTTP requests from clients. Give it a path or a domain, or remove basic_auth.`;

  const advice = container?.hasOnlyOwnVariables
    ? 'Remove the port, or add tcp: [] to x-selfman.'
    : 'Remove it from tcp.';
  if (container?.tlsPort !== undefined)
    return `Service ${name} ends TLS itself at port ${container.tlsPort}, which would bypass basic_auth. ${advice}`;

  const port = publicPortsOf(service).find((one) => mayServePages(one, service));
  return port && `The public port ${nameOfPort(port)} of ${name} would bypass basic_auth. ${advice}`;
}
