import { h, type JSX } from 'preact';
import { localApp } from '../../../management/httpApi/index.ts';
import { card, link, note, stack } from '../parts/layout.ts';
import { linkTo, type ViewProps } from '../parts/route.ts';
import { AppLoops, useAppDecisions, useAppLoops } from './appLoops.ts';

const explanation = 'Programs that call openApp without a deployment keep their records in the root key space.';

/** A link to the programs without a deployment, if they have loops or callable components. */
export function LocalProgramLink({ login }: Pick<ViewProps, 'login'>): JSX.Element | null {
  if (useAppLoops(localApp, login).length === 0) return null;

  const target = link(linkTo('apps', { app: localApp }), localApp);
  return card('Without a deployment', undefined, h('p', {}, target), note(explanation));
}

export function LocalProgram({ login }: ViewProps): JSX.Element {
  const decisions = useAppDecisions(localApp, login);
  return stack(card(localApp, undefined, note(explanation)), h(AppLoops, { app: localApp, login, decisions }));
}
