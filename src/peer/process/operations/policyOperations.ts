import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import {
  changesBetween,
  maskedDocument,
  maskedSettings,
  missingLinesOf,
  type ReadPolicy,
  readPolicy,
  settingsReport,
  template,
  textOfProblem,
  withoutFences,
} from '../../../management/autopilot/document/index.ts';
import {
  axes,
  effectiveSettings,
  type GivenSettings,
  jobsOf,
  type PolicyRecord,
  replay,
  textOfProposal,
} from '../../../management/autopilot/index.ts';
import { type PolicyReport, policyBytesMax } from '../../../management/httpApi/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { policyMsMax } from '../core/limits.ts';
import {
  flag,
  loginReportOf,
  type Operation,
  operation,
  type PeerServices,
  reply,
  wholeNumber,
} from '../http/index.ts';
import type { PolicyChange } from '../records/index.ts';
import { addedExceptions, exceptionWarnings, misspellingIn } from './updateExceptions.ts';

const tooLarge = `The document has more than ${policyBytesMax / 1024} KB. Nothing was changed.`;
const dayMs = 86_400_000;
const empty =
  'The document is empty. Nothing was changed. To return all settings to their defaults, use the document {}.';
const conflict = 'The policy has changed meanwhile. Nothing was stored. Check the changes again.';
const notText = 'The document is not UTF-8 text. Save it as UTF-8 and try again.';

export const policyOperations: readonly Operation[] = [
  operation({
    route: 'GET /policy',
    role: 'read',
    input: { text: flag },
    summary:
      'JSON: the [policy](../operate/policy.md), and the settings of this peer with their sources. `text`: only the YAML document, or a template. URLs are masked unless the user may set the policy',
    async run({ policy }, input, context) {
      const found = await policy.read(policyMsMax);
      if (!found.ok) return unavailable(found.error);

      const { mayOperate, hasAllKeys } = loginReportOf(context);
      const visible = mayOperate && hasAllKeys ? found.value : found.value && masked(found.value);
      const { version = 0, text = '', atMs = 0, by = '', values = {} } = visible ?? {};
      if (input.text) return context.text(version === 0 ? template() : text);
      const settings = settingsReport(effectiveSettings(values, policy.options));
      return Response.json({ version, text, atMs, by, settings } satisfies PolicyReport);
    },
  }),
  operation({
    route: 'PUT /policy',
    action: 'change the policy[, as a check only{check}][, as a test only{test}]',
    role: 'operate',
    keys: 'all',
    input: { check: flag, test: flag, version: wholeNumber },
    summary:
      'Makes the body the policy of all peers. `check` only lists the changes, and `test` the actions that the loops would have taken in the last day. 400 names every problem with its line. 409 if `version` is given and the stored policy has another one, or if the document would end backups, alerts or DNS by leaving them out',
    async run(peer, { check, test, version }, { req }) {
      const text = await textIn(req.raw.body);
      if (!text.ok) return reply(text.error, 400);
      if (text.value.trim() === '') return reply(empty, 400);

      const document = readPolicy(text.value);
      if (!document.ok) return reply(document.error.map(textOfProblem).join('\n'), 400);

      const { values } = document.value;
      if (values.backup?.repository !== undefined && !(await reachesLevel(peer.root, levelFor.repository)))
        return reply('backup.repository needs version 0.5.0 on all peers. Upgrade them first.', 409);
      if (hasLastingBackups(values) && !(await reachesLevel(peer.root, levelFor.lastingBackups)))
        return reply(
          'backup.protect, weekly and monthly need the current version on all peers. Upgrade them first.',
          409,
        );
      if (values.dnsProvider !== undefined && !(await reachesLevel(peer.root, levelFor.resourceLoops)))
        return reply('dns.provider needs version 0.6.0 on all peers. Upgrade them first.', 409);
      if (values.maintenanceMode === 'act' && !(await reachesLevel(peer.root, levelFor.maintenance)))
        return reply('maintenance.mode: act needs the current version on all peers. Upgrade them first.', 409);
      if (values.proxies !== undefined && !(await reachesLevel(peer.root, levelFor.policyProxies)))
        return reply('proxies needs the current version on all peers. Upgrade them first.', 409);
      if (values.alertEmail !== undefined && !(await reachesLevel(peer.root, levelFor.mailAlerts)))
        return reply('alerts.email needs the current version on all peers. Upgrade them first.', 409);
      if ((values.updateMode ?? values.updateExceptions) && !(await reachesLevel(peer.root, levelFor.updates)))
        return reply('updates need the current version on all peers. Upgrade them first.', 409);

      if (test) return dryRun(peer, values);

      const current = await peer.policy.read(policyMsMax);
      if (!current.ok) return unavailable(current.error);

      const { version: checked = 0, text: before, values: old = {} } = current.value ?? {};
      if (version !== undefined && version !== checked && before !== text.value) return reply(conflict, 409);

      const omission = omissionIn(document.value, old);
      if (omission !== undefined) return reply(omission, 409);

      const exceptions = addedExceptions(old, values);
      const apps = exceptions.length === 0 ? undefined : await peer.apps.list();
      if (apps?.ok === false) return unavailable(apps.error);

      const existing = apps?.value.map(({ name }) => name) ?? [];
      const misspelling = misspellingIn(exceptions, values, existing);
      if (misspelling !== undefined) return reply(misspelling, 409);
      if (check) return reply(listOfChanges(old, values));

      const stored = await peer.policy.write(text.value, values, checked);
      if (!stored.ok) return unavailable(stored.error);
      if (stored.value === 'conflict') return reply(conflict, 409);

      return reply([textOfChange(stored.value), ...exceptionWarnings(exceptions, existing)].join('\n'));
    },
  }),
];

/** Returns the refusal of a document that would end a protection without saying so. */
function omissionIn(document: ReadPolicy, before: GivenSettings): string | undefined {
  const lines = missingLinesOf(before, document);
  if (lines.length === 0) return undefined;

  const names = lines.map((line) => line.split(':')[0]).join(', ');
  return [
    `The document leaves out ${names}, which the policy has now. Nothing was changed.`,
    'To keep that, start from the output of selfman policy --text. To give it up, add to the document:',
    ...lines,
  ].join('\n');
}

function masked(record: PolicyRecord): PolicyRecord {
  return { ...record, text: maskedDocument(record.text, record.values), values: maskedSettings(record.values) };
}

async function dryRun({ policy, loops }: PeerServices, values: GivenSettings): Promise<Response> {
  const minutes = await loops.minutes(Date.now() - dayMs);
  if (!minutes.ok) return unavailable(minutes.error);
  if (minutes.value.length === 0) return reply('Nothing was measured yet. Try again in two minutes.', 503);

  const { settings } = effectiveSettings(values, policy.options);
  const found = replay(minutes.value, settings, await loops.replicas());
  const firstMs = minutes.value[0]!.atMs;
  const head = `With this policy the loops would have done ${found.length === 0 ? 'nothing' : 'this'} since ${timeOf(firstMs)}:`;

  const lines = found.map(({ atMs, loop, isAdvice, proposal }) => {
    const advice = isAdvice ? ' (advice only)' : '';
    return `${timeOf(atMs)}  ${loop.padEnd(10)}  ${textOfProposal({ ...proposal, loop })}${advice}`;
  });

  return reply([found.length === 0 ? head.replace(/:$/, '.') : head, ...lines].join('\n'));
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
  if (changes.length === 0) return 'No setting changes.';

  const stops = axes.flatMap((axis) => {
    const authority = after.authority?.[axis] ?? 'act';
    if (authority === 'act' || authority === before.authority?.[axis]) return [];
    return `With loops.${axis}: ${authority}, these stop: ${jobsOf(axis)}.`;
  });
  return [...changes, ...stops].join('\n');
}

function unavailable(reason: string): Response {
  return reply(`The policy is not available: ${reason}. Try again later.`, 503);
}

/** The text of a request's body, without its byte-order mark and Markdown fences. */
async function textIn(body: ReadableStream<Uint8Array> | null): Promise<Result<string, string>> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body ?? []) {
    length += chunk.length;
    if (length > policyBytesMax) return failure(tooLarge);
    chunks.push(chunk);
  }
  try {
    return success(withoutFences(new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks))));
  } catch {
    return failure(notText);
  }
}

/** A manager of an earlier version would let the locks run out, and remove the older backups. */
function hasLastingBackups({ backup }: GivenSettings): boolean {
  return (backup?.protectMs ?? backup?.weekly ?? backup?.monthly) !== undefined;
}
