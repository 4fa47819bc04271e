/** The console loads nothing from other hosts, runs no inline script, and cannot be framed. */
export const consoleSecurityPolicy =
  "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** Maximum number of commands in `POST /commands`, and maximum size of its body and of the replies. */
export const commandsMax = 256;
export const commandsBytesMax = 2 * 1024 * 1024;

/** The reply to one command of `POST /commands`. Each character of a string stands for one byte. */
export type CommandReply = string | CutString | null | { readonly error: string } | readonly CommandReply[];

/** Replaces a long string if the replies would exceed their maximum size. */
export interface CutString {
  readonly start: string;
}

/** The response to `/prefixes`. Each character stands for one byte. */
export interface PrefixesReport {
  readonly prefixes: readonly string[];
  /** The search ended at a limit, so there may be more. */
  readonly hasMore: boolean;
}
