import type { Condition, ConditionSeverity } from '../../management/httpApi/index.ts';
import { causeLengthMax } from './limits.ts';
import type { RowContext, Sources } from './observation.ts';

/** One occurrence of a row. `app` and `name` form its subject. */
export interface Occurrence {
  readonly app?: string;
  readonly name?: string;
  readonly cause: string;
}

/** A kind of problem. Commands, the console, alerts, metrics, Prometheus rules and the manual derive from these rows. */
export interface Row<Source extends keyof Sources = keyof Sources> {
  /** The form of its ids, such as `job/APP.NAME`. The part before the slash is its kind. */
  readonly id: string;
  readonly severity: ConditionSeverity;
  /** The name of its Prometheus rule, and how long it must last before an alert. Missing with the severity `info`. */
  readonly alert?: { readonly name: string; readonly afterMs: number };
  /** `status --wait` waits for its end. */
  readonly isAwaited?: true;
  /** For the manual. */
  readonly when: string;
  /** `APP`, and `NAME` or `PEER`, stand for the parts of the subject. Commands are in backticks. */
  readonly nextStep: string;
  readonly source: Source;
  /** Each peer evaluates the rows about its machine for itself, without the context. */
  find(value: Sources[Source], context: Source extends 'machine' ? undefined : RowContext): Iterable<Occurrence>;
}

/** Infers the type of the value from the source. */
export function row<Source extends keyof Sources>(definition: Row<Source>): Row {
  return definition as Row;
}

export function kindOf({ id }: { readonly id: string }): string {
  return id.split('/')[0]!;
}

export function conditionOf(definition: Row, { app, name, cause }: Occurrence): Condition {
  const kind = kindOf(definition);
  const subject = [app, name].filter((part) => part !== undefined).join('.');
  const nextStep = definition.nextStep
    .replaceAll('`', '')
    .replace(/\b(APP|NAME|PEER)\b/g, (word) => (word === 'APP' ? app : name) ?? word);

  return {
    id: subject === '' ? kind : `${kind}/${subject}`,
    kind,
    subject,
    ...(app !== undefined && { app }),
    severity: definition.severity,
    cause: asSentence(cause),
    nextStep,
  };
}

/** A cause may quote the output of a program. It becomes one line, without colours and other characters that control a terminal. */
function asSentence(text: string): string {
  const shortened = text.length > causeLengthMax ? `${text.slice(0, causeLengthMax)}…` : text;
  const line = shortened
    .replace(/\p{Cc}\[[\d;]*[A-Za-z]/gu, '')
    .replace(/[\s\p{Cc}\p{Cf}\p{Cs}]+/gu, ' ')
    .trim();

  return /[.!?…]$/.test(line) ? line : `${line}.`;
}
