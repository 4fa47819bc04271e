import { h, type JSX } from 'preact';
import { type AppReport, type Condition, findingOf, type LoginReport } from '../../../management/httpApi/index.ts';
import { appLink, logLink } from '../apps/appFacts.ts';
import { mayDeploy } from '../parts/changeRequests.ts';
import { findingsCard } from '../parts/findings.ts';
import { card, link, note, stack, whenLoaded } from '../parts/layout.ts';
import { OutputBox } from '../parts/outputBox.ts';
import { tailPath, useLines } from './logsTab.ts';
import { type Trouble, troubleOf } from './trouble.ts';
import { hasData, restoreButton, rollbackButton } from './undoActions.ts';

const linesMax = 40;

interface TroubleProps {
  readonly app: AppReport;
  readonly login: LoginReport;
}

/** A failed release with its cause, its log and the ways back, and the other problems of the application. */
export function TroubleCard({ app, login }: TroubleProps): JSX.Element | null {
  const trouble = troubleOf(app);
  const reason = trouble && app.rollout?.reason;
  const isNews = ({ severity, cause }: Condition): boolean =>
    severity !== 'info' && !(reason && cause.includes(reason));
  const findings = (app.conditions ?? []).filter(isNews).map(findingOf);
  if (trouble === undefined && findings.length === 0) return null;

  return stack(trouble && h('div', { class: 'trouble' }, detailsOf(trouble, { app, login })), findingsCard(findings));
}

/** Points to the summary from the other pages of an application. */
export function troubleLine(app: AppReport): JSX.Element | undefined {
  const trouble = troubleOf(app);

  return trouble && h('p', { class: 'banner' }, `${trouble.title}. `, link(appLink(app.name), 'See the cause'));
}

function detailsOf(trouble: Trouble, { app, login }: TroubleProps): JSX.Element {
  const { title, lines, logPart } = trouble;
  const [cause, ...rest] = lines;

  return card(
    title,
    login.mayOperate && link(logLink(app.name, logPart), 'Whole log'),
    h('p', { class: 'bad' }, `Cause: ${cause}`),
    login.mayOperate ? h(LastLines, { path: tailPath(app.name, logPart) }) : note('Its log needs the role operate.'),
    rest.length > 0 && h('p', {}, rest.join(' ')),
    mayDeploy(login) && waysBack(trouble, { app, login }),
  );
}

function waysBack({ rollbackTo, restoreTo }: Trouble, { app, login }: TroubleProps): JSX.Element {
  const way = (control: JSX.Element, effect: string): JSX.Element => h('li', {}, control, h('span', {}, effect));

  return h(
    'ul',
    { class: 'plain ways' },
    rollbackTo !== undefined &&
      way(
        rollbackButton('Undo', app.name, rollbackTo, login),
        `Runs v${rollbackTo} on the present data. No write is lost, but v${rollbackTo} may refuse data that was migrated.`,
      ),
    restoreTo !== undefined &&
      hasData(app) &&
      way(
        restoreButton('Undo with data', app.name, restoreTo, login),
        'Takes the data back too, and discards all writes since then. You see the details first.',
      ),
    way(link(appLink(app.name, 'source'), 'Deploy a fix'), 'A repaired release loses nothing.'),
  );
}

function LastLines({ path }: { readonly path: string }): JSX.Element {
  const log = useLines(path);
  const box = (lines: readonly string[]): JSX.Element =>
    h(OutputBox, { label: 'Last lines of the log', text: lines.slice(-linesMax).join('\n') || 'No lines.' });

  return h('div', {}, whenLoaded(log, box));
}
