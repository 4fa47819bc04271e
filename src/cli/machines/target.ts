import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { SshRoute } from '../connection/sshForwarding.ts';
import { portMax } from '../core/limits.ts';
import { targetLengthMax } from './limits.ts';

const targetPattern = /^(\w[\w.@-]*@)?(?:(\w[\w.-]*)|\[([\da-f:.]+)\])(?::(\d{1,5}))?$/i;

/** Parses `[USER@]HOST[:PORT]`. An IPv6 address is in brackets. */
export function parseTarget(text: string): Result<SshRoute, string> {
  const match = text.length > targetLengthMax ? null : targetPattern.exec(text);
  const [, user = '', name, address, digits] = match ?? [];
  const port = digits === undefined ? undefined : Number(digits);

  if (match === null || (port !== undefined && (port < 1 || port > portMax)))
    return failure(
      `Invalid machine: ${JSON.stringify(text.slice(0, targetLengthMax))}. Use [USER@]HOST[:PORT], with an IPv6 address in brackets`,
    );

  return success({ destination: `${user}${name ?? address}`, port });
}

/** Returns a route as the argument of `machine add` that names it. */
export function textOfTarget({ destination, port }: SshRoute): string {
  const bracketed = destination.replace(/[^@]*:[^@]*$/, '[$&]');

  return port === undefined ? bracketed : `${bracketed}:${port}`;
}
