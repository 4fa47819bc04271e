import type { Notice } from '../../../apps/hosting/index.ts';
import type { GivenSettings } from '../../../management/autopilot/index.ts';
import { send } from './call.ts';
import { type Change, type Origin, receivers } from './receivers.ts';

/**
 * Sends a message that is never resolved to the receivers that lack it. Returns those that have it now; undefined if all
 * have. One that refuses its body would refuse it again.
 */
export async function sendNotice(
  id: string,
  { text, atMs, isGood, receivers: served = [] }: Notice,
  policy: GivenSettings,
  origin: Origin,
): Promise<Notice['receivers']> {
  const change: Change = {
    id,
    status: 'firing',
    severity: isGood ? 'info' : 'warning',
    cause: text,
    text,
    sinceMs: atMs,
  };
  const due = Object.entries(receivers).filter(([name, { setting }]) => policy[setting] && !served.includes(name));

  const calls = due.map(async ([name, { setting, messagesOf }]) => {
    const failure = await send(messagesOf(policy[setting]!, [change], origin)[0]!);
    return failure === undefined || failure.isPartial || failure.isAboutBody ? [name] : [];
  });
  const reached = (await Promise.all(calls)).flat();

  return reached.length === due.length ? undefined : [...served, ...reached];
}
