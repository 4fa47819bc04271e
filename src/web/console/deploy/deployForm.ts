import { h, type JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { AppReport, LoginReport, PlanReport, RemovedAppReport } from '../../../management/httpApi/index.ts';
import { appLink, commitText } from '../apps/appFacts.ts';
import { perform } from '../parts/actions.ts';
import { changeJson, sendChange } from '../parts/changeRequests.ts';
import { ask } from '../parts/dialog.ts';
import { form, submitButton } from '../parts/fields.ts';
import { block, card, note, stack } from '../parts/layout.ts';
import { readJson } from '../parts/requests.ts';
import { Shared, useShared } from '../parts/shared.ts';
import { type Draft, requestOf } from './draft.ts';
import {
  composeField,
  composeOptions,
  domainsField,
  kindButtons,
  nameField,
  type OnDraft,
  repositoryFields,
  variableFields,
} from './draftFields.ts';
import { deployFiles } from './fileDeployment.ts';
import { valuesOf } from './variableEdits.ts';

/** A plan of a repository includes its download. */
const planMsMax = 600_000;

/** The forms that were edited, by application; undefined stands for a new one. They stay in memory only. */
const drafts = new Shared<ReadonlyMap<string | undefined, Draft>>(new Map());

interface FormProps {
  readonly title: string;
  /** Missing for a new application. */
  readonly app?: string;
  readonly initial: Draft;
  /** A sentence above the fields. */
  readonly advice?: string | undefined;
  /** It follows a branch, which would replace pasted files. */
  readonly isFollowing?: boolean;
  /** The names that a new application cannot have. */
  readonly takenNames?: readonly AppReport['name'][];
  readonly login: LoginReport;
}

/** A plan counts only for the draft from which it was made. */
interface Planned {
  readonly draft: Draft;
  readonly plan: PlanReport;
}

/** The form for a repository or a Compose file. It deploys only after it has shown a valid plan. */
export function DeployForm({
  title,
  app,
  initial,
  advice,
  isFollowing,
  takenNames = [],
  login,
}: FormProps): JSX.Element {
  const draft = useShared(drafts).get(app) ?? initial;
  const [planned, setPlanned] = useState<Planned>();
  const [isBusy, setIsBusy] = useState(false);
  const onChange: OnDraft = (changes) => setDraft(app, { ...draft, ...changes });

  const whileBusy = async (change: () => Promise<string | undefined>): Promise<void> => {
    setIsBusy(true);
    await perform(change);
    setIsBusy(false);
  };
  const showPlan = async (): Promise<undefined> => {
    if (takenNames.includes(draft.name)) throw new Error(`${draft.name} exists already. Deploy it on its page Source.`);
    if (app === undefined && !(await mayStoreVariables(draft))) return;

    setPlanned(undefined);
    setPlanned({ draft, plan: await planOf(draft, login) });
  };
  const onDeploy = (): Promise<void> => whileBusy(() => deploy(draft, app, login)).then(() => setPlanned(undefined));

  const fields = form(
    () => whileBusy(showPlan),
    advice && note(advice),
    !isFollowing && kindButtons(draft, onChange),
    h('div', { class: 'fields' }, app === undefined && nameField(draft, onChange), domainsField(draft, onChange)),
    draft.kind === 'compose' ? composeField(draft, onChange) : repositoryFields(draft, onChange),
    composeOptions(draft, onChange),
    app === undefined && variableFields(draft, onChange),
    h(
      'div',
      { class: 'bar' },
      submitButton('Show the plan', isBusy),
      note(
        isBusy ? 'Working …' : `It deploys nothing${draft.variables.length > 0 ? ', but saves the variables' : ''}.`,
      ),
    ),
  );

  const isCurrent = planned !== undefined && JSON.stringify(planned.draft) === JSON.stringify(draft);
  return stack(
    card(title, undefined, fields),
    planned && h(PlanCard, { plan: planned.plan, isFollowing, isCurrent, isBusy, onDeploy }),
  );
}

interface PlanProps {
  readonly plan: PlanReport;
  readonly isFollowing: boolean | undefined;
  readonly isCurrent: boolean;
  readonly isBusy: boolean;
  onDeploy(): void;
}

function PlanCard({ plan, isFollowing, isCurrent, isBusy, onDeploy }: PlanProps): JSX.Element {
  const { isValid, text, commit, deployKey } = plan;
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current!.scrollIntoView({ block: 'nearest' }), []);

  const verb = isFollowing ? 'Save' : 'Deploy';
  const footer = h(
    'div',
    { class: 'bar' },
    h('button', { type: 'button', class: 'primary', disabled: isBusy, onClick: onDeploy }, verb),
    isFollowing && note('A change deploys the head of the branch, unless it concerns only the token or the previews.'),
  );
  const content = card(
    'Plan',
    undefined,
    !isValid && h('p', { class: 'bad', role: 'alert' }, 'This cannot be deployed yet.'),
    commit && h('p', {}, commitText(commit)),
    commit && note('Each new commit of this branch is deployed automatically, without a plan.'),
    block('Text of the plan', text),
    deployKey && [
      h('p', {}, 'The repository must accept this deploy key for reading:'),
      block('Deploy key', deployKey),
    ],
    isCurrent ? isValid && footer : note('The form has changed. Show the plan again.'),
  );

  return h('div', { ref: box }, content);
}

function setDraft(app: string | undefined, draft: Draft | undefined): void {
  const next = new Map(drafts.value);
  if (draft === undefined) next.delete(app);
  else next.set(app, draft);

  drafts.set(next);
}

/** A removed application keeps its secrets, and the variables of a draft with its name would replace them. */
async function mayStoreVariables({ name, variables }: Draft): Promise<boolean> {
  if (variables.length === 0) return true;

  const removed = await readJson<readonly RemovedAppReport[]>('removed-apps');
  if (removed.every((one) => one.name !== name)) return true;

  const answer = await ask({
    title: `Change the variables of ${name}`,
    verb: 'Change',
    isDestructive: true,
    text: `${name} is a removed application, whose data may need its present values. For a new one, choose another name.`,
  });
  return answer !== undefined;
}

/** The variables are stored first, because the plan checks that they have values. */
async function planOf(draft: Draft, login: LoginReport): Promise<PlanReport> {
  const values = valuesOf(draft.variables);
  if (Object.keys(values).length > 0) await sendChange(login, 'POST', `apps/${draft.name}/secrets`, { json: values });

  const options = { json: requestOf(draft), signal: AbortSignal.timeout(planMsMax) };
  return changeJson(login, 'POST', `apps/${draft.name}/plan`, options);
}

/** Begins the deployment, and leads to the page that follows it. */
async function deploy(draft: Draft, formOf: string | undefined, login: LoginReport): Promise<string | undefined> {
  const { name } = draft;
  const request = requestOf(draft);

  if ('files' in request) {
    // A deployment that fails before its release leaves the file only here.
    const kept = { ...draft, variables: [] };
    await deployFiles(name, request, login, () => drafts.value.get(name) === kept && setDraft(name, undefined));
    setDraft(formOf, undefined);
    setDraft(name, kept);
    location.hash = appLink(name);
    scrollTo(0, 0);
    return undefined;
  }

  await sendChange(login, 'PUT', `sources/${name}`, { json: request, signal: AbortSignal.timeout(planMsMax) });
  setDraft(formOf, undefined);
  location.hash = appLink(name, 'source');
  scrollTo(0, 0);
  return `${name} follows the branch with these settings.`;
}
