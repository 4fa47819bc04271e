import type { GivenSettings } from '../../../management/autopilot/index.ts';
import type { AlertTestReport } from '../../../management/httpApi/index.ts';
import { type Call, send } from './call.ts';
import { textOfFailure } from './callFailure.ts';
import { type Change, type Origin, receivers } from './receivers.ts';

/** Sends a test alert to each receiver of a policy, and one heartbeat. */
export function sendTestAlerts(policy: GivenSettings, origin: Origin): Promise<readonly AlertTestReport[]> {
  const cause = `This is a test from peer ${origin.peer}.`;
  const test: Change = {
    id: 'test',
    status: 'firing',
    severity: 'warning',
    cause,
    text: `${cause} Nothing needs to be done.`,
    sinceMs: Date.now(),
  };

  const calls = new Map<string, Call>();
  for (const [name, { setting, messagesOf }] of Object.entries(receivers)) {
    const url = policy[setting];
    if (url !== undefined) calls.set(name, messagesOf(url, [test], origin)[0]!);
  }
  if (policy.alertHeartbeat !== undefined) calls.set('heartbeat', { url: policy.alertHeartbeat });

  const results = [...calls].map(async ([receiver, call]) => {
    const failure = await send(call);
    return { receiver, peer: origin.peer, ...(failure && { problem: textOfFailure(failure) }) };
  });
  return Promise.all(results);
}
