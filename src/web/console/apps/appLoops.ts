import { Fragment, h, type JSX } from 'preact';
import type { AppLoopReport, DecisionReport, LoginReport } from '../../../management/httpApi/index.ts';
import { decisionList } from '../parts/decisions.ts';
import { card, link, table, toned } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';
import { holdButton } from '../system/holdButton.ts';
import { CallableTypes } from './callableTypes.ts';

const loopsMs = 10_000;
const decisionsMs = 30_000;
const markedMax = 100;
const listed = 8;

interface AppLoopsProps {
  readonly app: string;
  readonly login: LoginReport;
  readonly decisions: readonly DecisionReport[];
}

export function useAppLoops(app: string, { hasAllKeys }: LoginReport): readonly AppLoopReport[] {
  const all = useJson<readonly AppLoopReport[]>(hasAllKeys ? 'app-loops' : undefined, loopsMs).value ?? [];
  return all.filter(({ name }) => name.startsWith(`${app}/`));
}

export function useAppDecisions(app: string, { hasAllKeys }: LoginReport): readonly DecisionReport[] {
  const path = pathWith('decisions', { subject: app, limit: markedMax });
  return useJson<readonly DecisionReport[]>(hasAllKeys ? path : undefined, decisionsMs).value ?? [];
}

/** The callable components, the loops and the last actions of an application. */
export function AppLoops({ app, login, decisions }: AppLoopsProps): JSX.Element {
  const loops = useAppLoops(app, login);
  const hasTypes = loops.some(({ type }) => type === 'placement');
  const allActions = link(linkTo('loops', { subject: app }), 'All actions');

  return h(
    Fragment,
    {},
    hasTypes && login.mayOperate && h(CallableTypes, { app }),
    loopsCard(loops, login),
    decisions.length > 0 && card('Last actions', allActions, decisionList(decisions.slice(0, listed))),
  );
}

function loopsCard(loops: readonly AppLoopReport[], login: LoginReport): JSX.Element | false {
  const rows = table(
    'Loops',
    ['Loop', 'Instance', 'Output', 'State', 'Action'],
    loops,
    ({ name, holder, output, restraint, problem }) => [
      ...[link(linkTo('loops', { loop: name }), name), holder || 'none', output],
      h('span', { class: 'text' }, toned(problem || restraint ? 'warn' : 'good', problem || restraint || 'acts')),
      login.mayOperate && holdButton(name, restraint === 'held'),
    ],
  );
  return loops.length > 0 && card('Loops of the application', undefined, rows);
}
