import type { core } from 'zod';
import type { AppPlan } from '../index.ts';
import { appFields, jobFields, serviceFields } from './fields.ts';
import { problemsMax } from './limits.ts';
import { planSchema } from './planSchema.ts';

/** A reason why a peer would refuse a plan. */
export interface PlanProblem {
  /** The names that lead to the setting in `selfman.yaml`, such as `services`, `web`, `static`. */
  readonly names: readonly string[];
  readonly text: string;
}

const groups = {
  services: { noun: 'service', table: serviceFields },
  jobs: { noun: 'job', table: jobFields },
} as const;

/** Checks a plan with the schema of the peers. */
export function planProblemsOf(plan: AppPlan): readonly PlanProblem[] {
  const issues = planSchema.safeParse(plan).error?.issues ?? [];

  return issues.slice(0, problemsMax).map((issue) => {
    const { names, subject } = settingAt(issue.path.map(String), plan);
    return { names, text: `Invalid ${subject}. ${reasonOf(issue)}.` };
  });
}

function reasonOf(issue: core.$ZodIssue): string {
  if (issue.code === 'too_big' && issue.origin === 'array') return `Use at most ${issue.maximum} entries`;
  if (issue.code === 'too_big' && issue.origin === 'string') return `Use at most ${issue.maximum} characters`;

  return issue.message;
}

/** Translates a path in a plan into the words of its file. */
function settingAt(path: readonly string[], plan: AppPlan): { names: readonly string[]; subject: string } {
  const [top = 'plan', index, field, inner] = path;
  if ((top !== 'services' && top !== 'jobs') || index === undefined) {
    const setting = settingFor(top, appFields);
    return { names: [setting], subject: setting };
  }

  const { noun, table } = groups[top];
  const { name } = plan[top][Number(index)]!;
  if (field === undefined) return { names: [top, name], subject: `${noun} ${name}` };

  // Several settings share each of these fields.
  const isShared = field === 'container' || field === 'postgres';
  const setting = isShared && inner !== undefined ? inner : settingFor(field, table);
  return { names: [top, name, setting], subject: `${setting} in ${noun} ${name}` };
}

function settingFor(field: string, table: Readonly<Record<string, { readonly stored: object }>>): string {
  return Object.entries(table).find(([, { stored }]) => field in stored)?.[0] ?? field;
}
