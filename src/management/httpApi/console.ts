/** The console loads nothing from other hosts, runs no inline script, and cannot be framed. */
export const consoleSecurityPolicy =
  "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** Maximum number of commands in `POST /commands`, and maximum size of its body and of the replies. */
export const commandsMax = 256;
export const commandsBytesMax = 2 * 1024 * 1024;

/**
 * The only script that `POST /commands` runs. Its arguments are the type of the key and the name of an element. It
 * returns the value and its digest. With a digest and a new value as further arguments, it writes that value if the
 * digest still matches, and returns 1. It returns nil if the value is missing or has changed.
 */
export const editScript = `
local key, kind, name, digest, new = KEYS[1], unpack(ARGV)
local commands = ({
  string = {{'GET', key}, {'SET', key, new, 'KEEPTTL'}},
  hash = {{'HGET', key, name}, {'HSET', key, name, new}},
  list = {{'LINDEX', key, name}, {'LSET', key, name, new}},
  zset = {{'ZSCORE', key, name}, {'ZADD', key, new, name}},
})[kind]
local old = redis.call(unpack(commands[1]))
if not old then return nil end
if not digest then return {old, redis.sha1hex(old)} end
if digest ~= redis.sha1hex(old) then return nil end
redis.call(unpack(commands[2]))
return 1`;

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
