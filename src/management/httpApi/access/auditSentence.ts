import type { AuditProblem, AuditReport } from './audit.ts';

type Event = Pick<AuditReport, 'user' | 'what' | 'action' | 'problem'>;

const problemTexts: Readonly<Record<AuditProblem, string>> = {
  permission: 'Refused: no permission',
  token: 'Refused: not allowed with this token',
  invalid: 'Refused: invalid request',
  conflict: 'Refused: not possible at that time',
  failed: 'Failed',
  unconfirmed: 'Not confirmed',
};

/** The events that are no requests of a user, by their `what`. */
const eventSentences = new Map([
  ['wrong token', 'A client gave an unknown token.'],
  ['failed login', 'More logins failed.'],
  ['invitation used', 'A machine used an invitation.'],
  ['invitation refused', 'A machine gave an invalid invitation.'],
]);

/** Returns a sentence such as `User ann asked to deploy shop.` */
export function auditSentenceOf({ user, what, action }: Event): string {
  const subject = subjectOf(user);
  if (action !== undefined) return `${subject} asked to ${action}.`;
  if (what === 'wrong password') return `A client gave a wrong password${user && ` for user ${user}`}.`;

  const joined = /^peer (.+) joined$/.exec(what)?.[1];
  if (joined !== undefined) return `Peer ${joined} joined.`;

  return eventSentences.get(what) ?? `${subject} sent ${what}.`;
}

/** Returns words such as `Refused: no permission`. A problem of a later version is shown by its name. */
export function auditProblemText(problem: AuditProblem): string {
  return problemTexts[problem] ?? problem;
}

export function isRefusal(problem: AuditProblem | undefined): boolean {
  return problem !== undefined && problem !== 'failed' && problem !== 'unconfirmed';
}

function subjectOf(user: string): string {
  if (user === '') return 'A client';

  return user.startsWith('token ') ? `Token ${user.slice('token '.length)}` : `User ${user}`;
}
