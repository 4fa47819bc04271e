import { quoted } from '../../../../../management/autopilot/document/index.ts';
import type { AppPlan } from '../../../index.ts';
import { composeFields, resourceFields, serviceFields } from '../../fields.ts';
import { type FieldValue, listIn } from '../../fieldValue.ts';
import type { Findings } from '../model/findings.ts';
import { checkKeys } from '../model/keys.ts';
import { at, membersOf, type Setting } from '../model/setting.ts';
import { flagOf, invalid, textOf } from '../model/values.ts';
import type { Draft } from './draft.ts';

const rows = Object.entries(serviceFields).flatMap(([key, row]) => (row.isInCompose ? { key, read: row.read } : []));
const honoured = [...rows.map(({ key }) => key), ...Object.keys(composeFields)].join(' ');
const topKeys = Object.keys(resourceFields).join(' ');

/** Reads `x-selfman` with the rows of `selfman.yaml`. */
export function readOwnKeys(group: Setting, draft: Draft): void {
  const { service, findings } = draft;
  checkKeys(group, { honoured, misplaced: { keys: topKeys, place: 'in x-selfman at the top of the file' } }, findings);

  if (['port', 'domains', 'check'].some((key) => at(group, key))) service.path = '/';
  draft.isForEveryone = flagOf(at(group, 'public'));

  findings.each(rows, ({ key, read }) => {
    const setting = at(group, key);
    if (setting === undefined) return;

    const advice = read(fieldValueOf(setting, findings), service);
    if (advice !== undefined) invalid(setting, advice);
  });
}

/** Reads `x-selfman` at the top of a file. */
export function readApplicationKeys(group: Setting | undefined, findings: Findings): Partial<AppPlan> {
  const plan = {};

  checkKeys(group, { honoured: topKeys, misplaced: { keys: honoured, place: 'in x-selfman of a service' } }, findings);

  findings.each(Object.entries(resourceFields), ([key, { read }]) => {
    const setting = at(group, key);
    const advice = setting && read(fieldValueOf(setting, findings), plan);
    if (advice !== undefined) invalid(setting!, advice);
  });

  return plan;
}

function fieldValueOf(setting: Setting, findings: Findings): FieldValue {
  const text = setting.text === undefined ? undefined : textOf(setting);
  const items = setting.items?.map((item) => fieldValueOf(item, findings));

  return {
    format: 'compose',
    text,
    items,
    // A variable that is not set must not take a live service off its domains or ports.
    list: text === '' ? undefined : listIn({ text, items }),
    entries: setting.entries && membersOf(setting).map((member) => [member.key, fieldValueOf(member, findings)]),
    shown: quoted(setting.written || 'nothing'),
    report: (problem) => findings.report(setting, problem),
  };
}
