import type { Changed } from '../../../management/httpApi/index.ts';

/** Returns the sentences about a rollback that the peer has stored. */
export function rollbackText(app: string, to: number, changed: Changed): string {
  const { waitingRelease, dropped, opened, keptVersions = [], newerSecrets, keptSecrets, keptPasswords } = changed;
  const lines = [
    waitingRelease === undefined
      ? `${app} is going back to v${to}.`
      : `${app} is stopped, and goes back to v${to} when you start it.`,
    dropped && `It no longer serves ${dropped.join(', ')}.`,
    keptSecrets && `It keeps the present values of ${keptSecrets.join(', ')}, and so gets a new release number.`,
    keptPasswords && `Visitors of ${keptPasswords.join(', ')} still need their password.`,
    opened && `Visitors of ${opened.join(', ')} no longer need a password.`,
    ...keptVersions.map(({ service, major }) => `${service} stays PostgreSQL ${major}.`),
    newerSecrets && `The next release gets your last change of ${newerSecrets.join(', ')}. Variables can discard it.`,
  ];

  return lines.filter(Boolean).join('\n');
}
