import { predecessorOf, preparationOf } from '../../../apps/hosting/index.ts';
import { type AppReport, isRollingOut } from '../../../management/httpApi/index.ts';

/** The input of a restore. A `release` stands for the moment at which it was replaced. */
export type RestoreTarget = { readonly point: string } | { readonly release: number } | { readonly at: string };

/** A release that has failed, or that no longer works. */
export interface Trouble {
  readonly title: string;
  /** The cause first, and then what has happened to the data. */
  readonly lines: readonly string[];
  /** The instance or run whose log has the cause; undefined if that is not known. */
  readonly logPart: string | undefined;
  /** The release for an undo that keeps the data, and the target of one that takes the data back. */
  readonly rollbackTo?: number | undefined;
  readonly restoreTo?: RestoreTarget | undefined;
}

type Rollout = NonNullable<AppReport['rollout']>;

/** Returns undefined while all is well, or while a rollout may still fix it. */
export function troubleOf(app: AppReport): Trouble | undefined {
  const { rollout } = app;
  if (isRollingOut(app) || rollout === undefined) return undefined;
  if (rollout.phase !== 'live') return failedRollout(app, rollout);

  return brokenRelease(app) ?? undoneRelease(rollout);
}

function failedRollout(app: AppReport, rollout: Rollout): Trouble {
  const { to, phase, reason, notes = [], choice, isSettling, refusal } = rollout;
  if (refusal !== undefined) return { title: `v${to} was not begun`, lines: [`${refusal}.`], logPart: undefined };

  const kept = Object.entries(app.ahead ?? {}).map(
    ([service, number]) =>
      `${service} keeps the image of v${number}, because that of v${app.release} may refuse its changed volume.`,
  );
  const obstacle = choice?.obstacle === undefined ? '' : `, because ${choice.obstacle}`;
  const remains = choice?.isUndone
    ? `What v${to} has changed in the data before its instances began stays.`
    : `Whatever v${to} has changed in the data stays${obstacle}.`;

  return {
    title: phase === 'back' ? `v${to} was taken back` : `v${to} does not start`,
    lines: [
      `${reason}.`,
      ...notes,
      ...(isSettling ? ['Its data is being saved or restored.'] : []),
      ...(choice === undefined ? [] : [remains]),
      ...kept,
    ],
    logPart: logPartOf(app, rollout),
    rollbackTo: kept.length > 0 && !isSettling ? app.release : undefined,
    restoreTo: choice && { point: choice.point },
  };
}

/** Instances of a failed release are gone, so only the reason still names them. */
function logPartOf({ runs, services }: AppReport, { to, reason }: Rollout): string | undefined {
  const preparation = runs.find(({ id }) => id === preparationOf(to));
  if (preparation?.state === 'failed' || preparation?.state === 'lost') return preparation.id;

  const instance = /^(\S+\.\d+) on peer /.exec(reason)?.[1];
  return instance ?? services.find(({ name }) => reason.split(/[\s:,]/).includes(name))?.name;
}

/** One failing instance beside a healthy one says nothing about the release. */
function brokenRelease(app: AppReport): Trouble | undefined {
  const { release, releases, regression, instances, isStopped } = app;
  const own = instances.filter((one) => one.release === release);
  const serves = (service: string): boolean =>
    own.some((one) => one.service === service && one.state === 'ready' && !one.failedCheck);
  const failing = own.find(
    ({ service, state, failedCheck }) => (state === 'failing' || failedCheck) && !serves(service),
  );
  const cause = failing ? `${failing.id} on peer ${failing.peer} fails: ${failing.problem}` : regression?.problem;
  if (cause === undefined || isStopped) return undefined;

  const lines = [cause, regression?.migration].flatMap((words) => (words === undefined ? [] : `${words}.`));
  const trouble = { title: `v${release} does not work`, lines, logPart: failing?.id };

  // The release that a rollback has left may have changed the data. The one before this is not what ran last.
  const isRollback = app.rollout?.rolledBackBy !== undefined && !app.rollout.isDataOnly;
  if (isRollback && releases.some(({ number }) => number > release))
    return { ...trouble, lines: [...lines, 'It came back by a rollback.'], restoreTo: { release } };

  const before = predecessorOf(releases, release)?.number;
  return before === undefined ? trouble : { ...trouble, rollbackTo: before, restoreTo: { release: before } };
}

function undoneRelease({ to, undone }: Rollout): Trouble | undefined {
  return (
    undone && {
      title: `v${undone.release} was taken back`,
      lines: [`${undone.reason}.`, `Whatever v${undone.release} has changed in the data stays.`],
      logPart: undefined,
      restoreTo: { release: to },
    }
  );
}
