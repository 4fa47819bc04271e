/** A user of `basic_auth`: with an htpasswd hash, or with the name of a secret that has a password or such a hash. */
export type AuthUser =
  | { readonly name: string; readonly hash: string; readonly secret?: never }
  | { readonly name: string; readonly secret: string; readonly hash?: never };

/** Each step doubles the time of a check. At 14, the default of Caddy, that is about a second. */
export const bcryptCostMax = 14;
const bcryptCostMin = 4;

const bcryptPattern = /^\$2[aby]\$(\d\d)\$[./A-Za-z\d]{53}$/;
const apr1Pattern = /^\$apr1\$[./A-Za-z\d]{1,8}\$[./A-Za-z\d]{22}$/;
const otherHashPattern = /^(\$(1|2[abxy]?|5|6|apr1|argon2\w*|y)\$.{20}|\{S?SHA\}.{20})/;

/** Tells hashes from passwords. `unsupported`: a hash of another kind or cost, which must not pass for a password. */
export function passwordFormOf(text: string): 'bcrypt' | 'apr1' | 'unsupported' | 'plain' {
  const cost = Number(bcryptPattern.exec(text)?.[1]);
  if (cost >= bcryptCostMin && cost <= bcryptCostMax) return 'bcrypt';
  if (apr1Pattern.test(text)) return 'apr1';

  return otherHashPattern.test(text) ? 'unsupported' : 'plain';
}

/** Returns the names of the secrets with the passwords of a service. Its instances do not get them. */
export function authSecretsOf({ basicAuth = [] }: { readonly basicAuth?: readonly AuthUser[] | undefined }): string[] {
  return basicAuth.flatMap(({ secret }) => secret ?? []);
}
