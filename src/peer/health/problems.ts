/** The conditions as a person counts them. Alerts and the status keep the single conditions. */
import type { Condition, FaultTolerance, Finding, HealthReport } from '../../management/httpApi/index.ts';
import { absentPeersIn, causesOf } from './absenceCauses.ts';
import { toleranceText } from './faultTolerance.ts';
import type { Observation } from './observation.ts';
import { isExpected } from './rows/peers.ts';
import { counted } from './words.ts';

export interface Problem {
  readonly condition: Condition;
  /** The conditions that an absent machine causes, the most severe first. */
  readonly consequences: readonly Condition[];
}

/** Groups sorted conditions. A problem takes the place of its most severe one. */
export function problemsOf(conditions: readonly Condition[], observation: Observation): readonly Problem[] {
  const absent = absentPeersIn(observation);
  const names = absent.map(({ name }) => name).sort();
  const conditionOfPeer = new Map(conditions.filter(({ kind }) => kind === 'peer').map((one) => [one.subject, one]));

  // The peers of one process fail together, and the first one stands for them.
  const programOf = new Map(absent.map(({ name, program }) => [name, program]));
  const firstBeside = (peer: string) => names.find((name) => programOf.get(name) === programOf.get(peer))!;

  const problems = new Map<Condition, Condition[]>();
  for (const condition of conditions) {
    const isAbsence = condition.kind === 'peer' && names.includes(condition.subject);
    const [peer] = isAbsence ? [condition.subject] : causesOf(condition, observation, names);
    const root = (peer === undefined ? undefined : conditionOfPeer.get(firstBeside(peer))) ?? condition;

    const consequences = problems.get(root) ?? [];
    if (root !== condition) consequences.push(condition);
    problems.set(root, consequences);
  }

  return [...problems].map(([condition, consequences]) => ({ condition, consequences }));
}

/** Returns the summary of the health. While peers are absent it counts them, and problems instead of warnings. */
export function headlineOf(health: HealthReport, problems: readonly Problem[], observation: Observation): Finding {
  const { severity, text, survives } = health;
  const absent = absentPeersIn(observation).length;
  if (absent === 0 || severity === 'bad' || observation.status.cells.length === 0) return { severity, text };

  const expected = observation.status.peers.filter(isExpected).length;
  const peers = `${absent} of ${counted(expected, 'peer')} ${absent === 1 ? 'does' : 'do'} not answer.`;
  const count = problems.filter(({ condition }) => condition.severity !== 'info').length;

  return { severity, text: `${peers} ${stateText(survives)}. It has ${counted(count, 'problem')}.` };
}

function stateText(survives: FaultTolerance): string {
  if (survives.failures === null) return 'The state of the system is partly unknown';

  return survives.failures <= 0
    ? 'The system works, but survives no failure now'
    : `The system works, and still survives ${toleranceText(survives)}`;
}
