import { h, type JSX } from 'preact';
import type { FilesRequest } from '../../../management/httpApi/index.ts';
import { removeButton } from '../apps/appActions.ts';
import { pullRequestOf } from '../apps/appFacts.ts';
import { DeployForm } from '../deploy/deployForm.ts';
import { draftOfFiles, draftOfSource } from '../deploy/draft.ts';
import { FollowedBranch } from '../deploy/followedBranch.ts';
import { mayDeploy } from '../parts/changeRequests.ts';
import { card, note, stack, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import type { TabProps } from './appPage.ts';

/** The branch or the Compose file from which an application is deployed. */
export function SourceTab(props: TabProps): JSX.Element {
  const { app, apps, source, sources, login, query } = props;
  const pull = pullRequestOf(app.name, sources);
  if (pull !== undefined) return card('Source', undefined, h('p', {}, 'It is the preview of pull request ', pull));

  const branch = source && h(FollowedBranch, { source, login, query });
  if (!mayDeploy(login))
    return branch ?? card('Source', undefined, note('It follows no branch. Its files need the role operate.'));

  const settings = source && { title: 'Settings of the branch', initial: draftOfSource(source), isFollowing: true };
  const isRemovable = source === undefined && apps.includes(app);

  return stack(
    branch,
    settings ? h(DeployForm, { ...settings, app: app.name, login }) : h(FilesForm, props),
    isRemovable && card('Removal', removeButton(app, login), note(`Stops ${app.name}, and frees its domains.`)),
  );
}

function FilesForm({ app: { name, releases }, login }: TabProps): JSX.Element {
  const stored = useJson<Pick<FilesRequest, 'files'>>(releases.length > 0 ? `apps/${name}/files` : undefined);
  const formOf = ({ files }: Pick<FilesRequest, 'files'>): JSX.Element => {
    const isFromElsewhere = releases.length > 0 && Object.keys(files).length === 0;
    const advice = isFromElsewhere ? 'Its files were not pasted here. A deployment takes their place.' : undefined;

    return h(DeployForm, { title: 'Deploy', app: name, initial: draftOfFiles(name, files), advice, login });
  };

  return releases.length > 0 ? stack(whenLoaded(stored, formOf)) : formOf({ files: {} });
}
