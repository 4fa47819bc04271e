/** A token, as `/tokens` shows it. Times are in milliseconds since 1970. */
export interface TokenReport {
  readonly name: string;
  /** Names of applications. One that ends in `*` stands for all that begin like it. */
  readonly apps: readonly string[];
  readonly createdMs: number;
  readonly expiresMs: number;
}

/** A new token. Its secret is shown only here. */
export interface NewToken extends TokenReport {
  readonly secret: string;
  /** The policy serves commands at the ingress. */
  readonly isPublic: boolean;
  /** With `isPublic`: the names or IP addresses at which clients reach the ingress of some peers, the best first. */
  readonly hosts?: readonly string[] | undefined;
}
