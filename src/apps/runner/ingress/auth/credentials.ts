import { authorizationLengthMax } from './limits.ts';

export interface Credentials {
  readonly name: string;
  readonly password: string;
}

/** Parses an `Authorization` header of the scheme Basic in UTF-8 (RFC 7617). Returns undefined for any other. */
export function credentialsIn(header = ''): Credentials | undefined {
  if (header.length > authorizationLengthMax) return undefined;

  const [, encoded = ''] = /^basic +([a-z\d+/]+={0,2})$/i.exec(header) ?? [];
  const text = Buffer.from(encoded, 'base64').toString();
  const colonAt = text.indexOf(':');

  return colonAt < 0 ? undefined : { name: text.slice(0, colonAt), password: text.slice(colonAt + 1) };
}
