import { h, type JSX } from 'preact';
import type { AppsProps } from '../apps/appsView.ts';
import { mayDeploy } from '../parts/changeRequests.ts';
import { card, note } from '../parts/layout.ts';
import { DeployForm } from './deployForm.ts';
import { emptyDraft } from './draft.ts';

const title = 'New application';

export function NewApp({ apps, sources, login }: AppsProps): JSX.Element {
  if (!mayDeploy(login)) return card(title, undefined, note('This needs the role operate and access to all keys.'));

  // An application that has only variables waits for its first deployment.
  const deployed = apps.filter(({ releases }) => releases.length > 0).map(({ name }) => name);
  const takenNames = [...deployed, ...sources.map(({ app }) => app)];

  return h(DeployForm, { title, initial: emptyDraft, takenNames, login });
}
