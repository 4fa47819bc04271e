import { h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DecisionReport, LoginReport } from '../../../management/httpApi/index.ts';
import { useStream } from './events.ts';
import { moment } from './format.ts';
import { note } from './layout.ts';
import { type Loaded, useJson } from './requests.ts';

/** The number of decisions that the page keeps. */
const keptMax = 1_000;

/** Returns the last decisions of the system, the newest first, and follows new ones. */
export function useDecisions({ hasAllKeys }: LoginReport): Loaded<readonly DecisionReport[]> {
  const [connections, setConnections] = useState(0);
  const [news, setNews] = useState<readonly DecisionReport[]>([]);
  const [problem, setProblem] = useState<string | undefined>(undefined);
  useStream<DecisionReport>(hasAllKeys ? 'decisions?watch' : undefined, {
    onOpen: () => {
      setConnections((count) => count + 1);
      setNews([]);
      setProblem(undefined);
    },
    onProblem: () => setProblem('The actions of the loops cannot be read now.'),
    onMessage: (decision) => setNews((last) => [...last.slice(-keptMax), decision]),
  });

  // The list is read after each connection, so that no decision falls between the two.
  const { value } = useJson<readonly DecisionReport[]>(
    connections > 0 ? `decisions?limit=${keptMax}#${connections}` : undefined,
  );
  if (!hasAllKeys) return { problem: 'The decisions of the loops need access to all keys.' };
  if (value === undefined) return { problem };

  const byNumber = new Map([...value, ...news].map((decision) => [decision.number, decision]));
  return { value: [...byNumber.values()].sort((a, b) => b.atMs - a.atMs), problem };
}

export function isHarmful({ state }: DecisionReport): boolean {
  return state === 'failed' || state === 'hurt';
}

export function decisionList(
  decisions: readonly DecisionReport[],
  empty = 'The loops have not decided anything yet.',
): JSX.Element {
  if (decisions.length === 0) return note(empty);
  const items = decisions.map((decision) =>
    h(
      'li',
      {},
      h('time', {}, moment(decision.atMs)),
      h('b', { class: isHarmful(decision) ? 'bad' : '' }, decision.loop),
      h('span', {}, decision.text),
    ),
  );
  return h('ol', { class: 'plain decisions' }, items);
}
