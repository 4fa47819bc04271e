import type { Context, Hono } from 'hono';
import {
  changesBetween,
  parsePolicy,
  settingsReport,
  template,
  textOfProblem,
} from '../../../autopilot/document/index.ts';
import { effectiveSettings, type GivenSettings, replay, textOfWish } from '../../../autopilot/index.ts';
import { failure, type Result, success } from '../../../base/index.ts';
import { type PolicyReport, policyBytesMax } from '../../../httpApi/index.ts';
import { policyMsMax } from '../limits.ts';
import type { LoopAdmin } from '../loops/loopAdmin.ts';
import type { PolicyAdmin, PolicyChange } from '../records/systemPolicy.ts';

const tooLarge = `The document has more than ${policyBytesMax / 1024} KB. Nothing was changed.\n`;
const dayMs = 86_400_000;
const empty =
  'The document is empty. Nothing was changed. To return all settings to their defaults, use the document {}.\n';
const notText = 'The document is not UTF-8 text. Save it as UTF-8 and try again.\n';

export interface PolicyPeer {
  readonly policy: PolicyAdmin;
  readonly loopAdmin: Pick<LoopAdmin, 'minutes' | 'replicas'>;
}

/**
 * `GET /policy` reports the policy and the settings of this peer, `GET /policy?text` only the document, or a template if
 * there is none. `PUT /policy` stores the document in the body, `PUT /policy?check` only says what it would change, and
 * `PUT /policy?test` what the loops would have done with it in the last day.
 */
export function addPolicyRoutes(app: Hono, peer: PolicyPeer): void {
  app.get('/policy', async (context) => {
    const found = await peer.policy.read(policyMsMax);
    if (!found.ok) return unavailable(context, found.error);
    const { version = 0, text = '', atMs = 0, by = '', values = {} } = found.value ?? {};
    if (context.req.query('text') !== undefined) return context.text(version === 0 ? template() : text);
    const settings = settingsReport(effectiveSettings(values, peer.policy.options));
    return context.json({ version, text, atMs, by, settings } satisfies PolicyReport);
  });
  app.put('/policy', async (context) => {
    const text = await textIn(context.req.raw.body);
    if (!text.ok) return context.text(text.error, 400);
    if (text.value.trim() === '') return context.text(empty, 400);
    const values = parsePolicy(text.value);
    if (!values.ok) return context.text(`${values.error.map(textOfProblem).join('\n')}\n`, 400);
    if (context.req.query('test') !== undefined) return tested(context, peer, values.value);
    if (context.req.query('check') === undefined) {
      const stored = await peer.policy.write(text.value, values.value);
      return stored.ok ? context.text(`${textOfChange(stored.value)}\n`) : unavailable(context, stored.error);
    }
    const current = await peer.policy.read(policyMsMax);
    if (!current.ok) return unavailable(context, current.error);
    return context.text(`${listOfChanges(current.value?.values, values.value)}\n`);
  });
}

async function tested(context: Context, { policy, loopAdmin }: PolicyPeer, values: GivenSettings): Promise<Response> {
  const minutes = await loopAdmin.minutes(Date.now() - dayMs);
  if (!minutes.ok) return unavailable(context, minutes.error);
  if (minutes.value.length === 0) return context.text('Nothing was measured yet. Try again in two minutes.\n', 503);
  const { settings } = effectiveSettings(values, policy.options);
  const found = replay(minutes.value, settings, await loopAdmin.replicas());
  const firstMs = minutes.value[0]!.atMs;
  const head = `With this policy the loops would have done ${found.length === 0 ? 'nothing' : 'this'} since ${timeOf(firstMs)}:`;
  const lines = found.map(({ atMs, loop, isAdvice, wish }) => {
    const advice = isAdvice ? ' (advice only)' : '';
    return `${timeOf(atMs)}  ${loop.padEnd(10)}  ${textOfWish({ ...wish, loop })}${advice}`;
  });
  return context.text(`${[found.length === 0 ? head.replace(/:$/, '.') : head, ...lines].join('\n')}\n`);
}

function timeOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 16).replace('T', ' ');
}

function textOfChange({ before, now }: PolicyChange): string {
  if (before === now) return `Nothing was changed: version ${now.version} of the policy has the same text.`;
  return `${listOfChanges(before?.values, now.values)}\nVersion ${now.version} of the policy is stored for all peers.`;
}

function listOfChanges(before: GivenSettings = {}, after: GivenSettings): string {
  const changes = changesBetween(before, after);
  return changes.length === 0 ? 'No setting changes.' : changes.join('\n');
}

function unavailable(context: Context, reason: string): Response {
  return context.text(`The policy is not available: ${reason}. Try again later.\n`, 503);
}

/** The text of a request's body, without its byte-order mark. */
async function textIn(body: ReadableStream<Uint8Array> | null): Promise<Result<string, string>> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body ?? []) {
    length += chunk.length;
    if (length > policyBytesMax) return failure(tooLarge);
    chunks.push(chunk);
  }
  try {
    return success(new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks)));
  } catch {
    return failure(notText);
  }
}
