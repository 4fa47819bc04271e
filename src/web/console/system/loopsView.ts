import { type ComponentChildren, h, type JSX } from 'preact';
import type { DecisionReport, LoopsReport } from '../../../management/httpApi/index.ts';
import { decisionList } from '../parts/decisions.ts';
import { card, link, note, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { linkTo, linkWith, type ViewProps } from '../parts/route.ts';
import { holdButton } from './holdButton.ts';

type Loop = LoopsReport['loops'][number];

const refreshMs = 10_000;
const listed = 20;
const listedMax = 1_000;

export function LoopsView({ login, query }: ViewProps): JSX.Element {
  const { subject, loop, all } = query;
  const loops = useJson<LoopsReport>('loops', refreshMs);
  const path = pathWith('decisions', { limit: all ? listedMax : listed, subject, loop });

  // A filter may make the peer search all decisions, so only the short list without one is refreshed.
  const decisions = useJson<readonly DecisionReport[]>(
    login.hasAllKeys ? path : undefined,
    subject || loop || all ? undefined : refreshMs,
  );
  const rowOf =
    (held: readonly string[]) =>
    (one: Loop): ComponentChildren[] => [
      link(linkTo('loops', { loop: one.name }), one.name),
      one.axis,
      h('span', { class: 'text' }, one.goal),
      h('span', { class: 'text' }, held.includes(one.name) ? toned('warn', 'held') : stateOf(one)),
      login.mayOperate && holdButton(one.name, held.includes(one.name)),
    ];
  const more = decisions.value?.length === listed && link(linkWith({ all: '1' }), 'Show more');
  return stack(
    card(
      subject ? `Actions about ${subject}` : loop ? `Actions of ${loop}` : 'Actions',
      [(subject || loop) && link(linkTo('loops'), 'Show all'), more],
      login.hasAllKeys
        ? whenLoaded(decisions, (found) => decisionList(found, 'None so far.'))
        : note('These need access to all keys.'),
    ),
    card(
      'Loops of the system',
      login.mayOperate && [holdButton(undefined, false), !!loops.value?.held.length && holdButton(undefined, true)],
      whenLoaded(loops, (report) =>
        table('Loops', ['Loop', 'Kind', 'Goal', 'State', 'Action'], report.loops, rowOf(report.held)),
      ),
    ),
  );
}

function stateOf({ restraint, axis }: Loop): JSX.Element {
  const texts = {
    held: 'held',
    off: `off by loops.${axis} in the policy`,
    advises: `only advises, by loops.${axis} in the policy`,
    inherited: 'only advises until a policy is set, because an earlier version began this system',
    demoted: 'only advises for an hour, because it moved leaders back and forth',
  };
  return restraint === '' ? toned('good', 'acts') : toned('warn', texts[restraint]);
}
