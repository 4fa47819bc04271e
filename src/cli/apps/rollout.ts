import { setTimeout as pause } from 'node:timers/promises';
import { predecessorOf, preparationOf } from '../../apps/hosting/index.ts';
import { type AppReport, isRollingOut, stoppedText } from '../../management/httpApi/index.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { timeText } from '../core/format.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { delayShownMs, deployMsMax, deployPollMs, overdueMsMax, peersFollowMs, returnMsMax } from '../core/limits.ts';
import { addressesOf, noIngressText } from './appAddress.ts';
import { RunOutput } from './runOutput.ts';
import { accessLines, choiceLines, liveWarnings, returnText, untilServing } from './servingState.ts';

type Rollout = NonNullable<AppReport['rollout']>;

/** A description of each rollout phase that takes time. */
const phases: Readonly<Partial<Record<Rollout['phase'], (app: AppReport, to: number) => string>>> = {
  preparing: (_app, to) => `v${to} runs its release command`,
  first: (_app, to) => `one instance of v${to} starts`,
  judging: ({ release }, to) => `v${to} gets some of the requests, beside v${release}`,
  replacing: ({ release }, to) => {
    if (release === to) return `v${to} replaces the unfinished release`;

    return release === 0 ? `v${to} starts` : `v${to} replaces v${release}`;
  },
};

export function waitingText(name: string, release: number): string {
  return `${name} is stopped. It gets v${release} when you run: selfman apps start ${name}`;
}

export function newerSecretsText(name: string, secrets: readonly string[]): string {
  const which = secrets.length === 1 ? secrets[0] : 'NAME';

  return `The next deploy or secrets set applies your last change of ${secrets.join(', ')}. To discard it: selfman secrets revert ${name} ${which}`;
}

/**
 * Says how a release replaces the one before, and ends when it serves. Throws if it does not start, or was taken back.
 * `advice` is for the second case.
 */
export function followRollout(name: string, release: number, flags: PeerFlags, advice?: string): Promise<void> {
  const note = `v${release} is still being rolled out. selfman operations follow ${name} follows it, and selfman rollback ${name} takes it back.`;

  setInterruptNote(note);
  return waitUntilLive(name, release, flags, advice);
}

async function waitUntilLive(name: string, release: number, flags: PeerFlags, advice?: string): Promise<void> {
  const endMs = performance.now() + deployMsMax;
  const reader = new PatientReader(flags, `The rollout of v${release}`);
  const showOutput = outputOf(name, release, flags);
  const delays = new Map<string, number>();
  const notes = new Set<string>();
  let said = '';
  let punctualMs = performance.now();

  for (; performance.now() < endMs; await pause(deployPollMs)) {
    const app = await readApp(name, reader);
    const { rollout } = app;
    if (said !== '' || rollout?.phase !== 'preparing') await showOutput(app);
    if (rollout?.undone?.release === release) throw new Exit(1, await undoneText(app, reader, advice));
    if (rollout?.to !== release) return followSuccessor(app, release, flags);

    if (app.awaitsData)
      throw new Exit(
        1,
        `${name} waits for its data. Deploy it with --data-from ${app.dataFrom}, or run: selfman apps start ${name}`,
      );

    if (rollout.phase !== 'back') showNotes(rollout, notes);
    if (rollout.isSettling) showSettling(rollout, delays);
    if (rollout.isSettling || (rollout.awaitsPoint && !app.isStopped)) continue;

    if (app.isStopped && isRollingOut(app) && !isPreparing(app, release))
      throw new Exit(1, `${name} is ${stoppedText(app)}. The rollout of v${release} goes on when it is started.`);

    const text = phases[rollout.phase]?.(app, release);
    if (said === '' && hasNoCanary(app, rollout))
      console.log(`v${release} has no canary. Its paths are compared with those of v${app.release} for five minutes`);
    if (text !== undefined && text !== said) console.log(text);
    said = text ?? said;
    showDelays(app, release, delays);

    const overdue = app.instances.find((one) => one.release === release && one.isOverdue);
    if (overdue === undefined) punctualMs = performance.now();
    else if (performance.now() - punctualMs > overdueMsMax) throw new Exit(1, overdueText(app, overdue));

    if (rollout.crash !== undefined) throw new Exit(1, crashText(app, advice));
    if (rollout.isUnproven) continue;

    // Until then other peers may still send requests to the release that ends.
    if (rollout.phase === 'live' || rollout.phase === 'back') await pause(peersFollowMs);
    if (rollout.phase === 'live') return showLive(app, flags);
    if (rollout.phase === 'back') throw new Exit(1, await takenBackText(name, rollout, { reader, notes, advice }));
    if (rollout.phase === 'failing') throw new Exit(1, failureText(name, rollout));
  }
  throw new Exit(
    1,
    `v${release} is not live after ${deployMsMax / 60_000} minutes. The rollout continues, and selfman apps shows it.`,
  );
}

/** Ends when a service that was paused through the last deployment has run. Throws if it crashes. */
export async function followFirstStart(name: string, flags: PeerFlags): Promise<void> {
  const { rollout } = await readApp(name, new PatientReader(flags, `The start of ${name}`));

  if (rollout?.isUnproven) await followRollout(name, rollout.to, flags);
}

/** An undo needs the backups, and so can take long. */
function showSettling({ to }: Rollout, dueMs: Map<string, number>): void {
  showIfLasting(
    `v${to} has failed. Its data is being saved or restored, and selfman operations shows the step.`,
    dueMs,
  );
}

function showNotes({ notes = [] }: Rollout, shown: Set<string>): void {
  for (const note of notes.filter((one) => !shown.has(one))) console.log(note);
  for (const note of notes) shown.add(note);
}

interface Following {
  readonly reader: PatientReader;
  /** Those that were shown. */
  readonly notes: ReadonlySet<string>;
  readonly advice: string | undefined;
}

async function takenBackText(name: string, rollout: Rollout, { reader, notes, advice }: Following): Promise<string> {
  if (rollout.refusal !== undefined) return `v${rollout.to} was not deployed, because ${rollout.refusal}.`;

  const app = await untilServing(() => readApp(name, reader));
  const news = rollout.notes?.filter((note) => !notes.has(note)) ?? [];
  const lines = [
    `v${rollout.to} was taken back: ${rollout.reason}.`,
    ...news,
    returnText(app),
    ...choiceLines(app),
    advice,
  ];

  return lines.filter(Boolean).join('\n');
}

/** Waits for the rollback by which the system takes a live release back. */
async function undoneText(first: AppReport, reader: PatientReader, advice: string | undefined): Promise<string> {
  const { release, reason } = first.rollout!.undone!;
  const endMs = performance.now() + returnMsMax;

  let app = first;
  for (; isRollingOut(app) && performance.now() < endMs; await pause(deployPollMs))
    app = await readApp(app.name, reader);

  const state = app.release === release ? `The rollback goes on, and selfman apps shows it.` : returnText(app);
  return [`v${release} was taken back: ${reason}.`, state, advice].filter(Boolean).join('\n');
}

function crashText({ name, release, releases, rollout, regression }: AppReport, advice: string | undefined): string {
  const before = predecessorOf(releases, release);
  const stay = regression?.migration === undefined ? 'It stays' : `It stays, because ${regression.migration}`;
  const withData = regression?.migration === undefined ? '' : ' Add --with-data to take its data back too.';
  const back = before && `Back to v${before.number}: selfman rollback ${name}.${withData}`;
  const lines = [
    `v${release} crashes: ${rollout!.crash}.`,
    `${stay}, and the peers keep restarting it. See selfman logs ${name}, and deploy a fix.`,
    back,
    advice,
  ];

  return lines.filter(Boolean).join('\n');
}

/** Returns a function that prints the new output of the release command, if that belongs to this rollout. */
function outputOf(name: string, release: number, flags: PeerFlags): (app: AppReport) => Promise<void> {
  let output: RunOutput | undefined;
  let isComplete = false;

  return async ({ runs, rollout }) => {
    const run = runs.find(({ id }) => id === preparationOf(release));
    if (run === undefined || isComplete) return;

    isComplete = run.state !== 'placed' && run.state !== 'begun';
    if (isComplete && output === undefined && rollout?.rolledBackBy !== undefined) return;

    output ??= new RunOutput(name, run.id, flags, run.atMs);
    await output.show(isComplete);
  };
}

/** The rollout fails when its cancelled release command has ended. */
function isPreparing({ runs, rollout }: AppReport, release: number): boolean {
  return (
    rollout?.phase === 'preparing' && runs.some(({ id, state }) => id === preparationOf(release) && state !== 'done')
  );
}

/** A release with other secrets or domains carries on the one that it replaces. */
function followSuccessor({ name, rollout }: AppReport, release: number, flags: PeerFlags): Promise<void> {
  if (rollout?.rolledBackBy !== undefined)
    throw new Exit(1, `v${release} is not live: ${rollout.rolledBackBy} rolled back to v${rollout.to}.`);
  if (!rollout?.includes?.includes(release)) throw new Exit(1, `v${rollout?.to} was deployed meanwhile.`);

  console.log(`v${rollout.to} takes the place of v${release}, with its files and newer settings`);
  return waitUntilLive(name, rollout.to, flags);
}

export async function readApp(name: string, reader: PatientReader): Promise<AppReport> {
  const app = (await reader.read<readonly AppReport[]>('/apps')).find((one) => one.name === name);
  if (app === undefined) throw new Exit(1, `${name} was removed meanwhile.`);

  return app;
}

function overdueText(
  { name, release: live }: AppReport,
  { id, service, release, problem }: AppReport['instances'][number],
): string {
  const end = live === 0 ? 'apps stop' : 'rollback';

  return (
    `v${release} is not live yet. ${id} still starts, and may be working on its data: ${problem}.\n` +
    `The rollout continues. selfman logs ${name}.${service} shows its output, and selfman ${end} ${name} interrupts it.`
  );
}

/** A single container must end before its successor starts. */
function hasNoCanary({ release, services }: AppReport, { phase, to }: Rollout): boolean {
  return phase === 'replacing' && release > 0 && to > release && services.some(({ image }) => image !== undefined);
}

export async function showLive(app: AppReport, flags: PeerFlags): Promise<void> {
  const warning = isolationWarning(app);
  if (warning !== undefined) console.error(warning);
  for (const line of liveWarnings(app)) console.error(line);

  for (const { name } of app.services.filter(({ isPaused }) => isPaused))
    console.error(
      `Warning: ${app.name}.${name} is paused, so this release has not started it. Its next start is checked.`,
    );

  const open = app.instances.find(({ release, portWarning }) => release === app.release && portWarning !== undefined);
  if (open !== undefined)
    console.error(`${open.id} on ${open.peer} ${open.portWarning}. Let it listen on the address in HOST.`);

  for (const { address, owner } of app.conflicts ?? [])
    console.error(`${app.name} gets no requests for ${address}, which belongs to ${owner}. See selfman domains.`);

  console.log(liveText(app, await addressesOf(app, flags)));
  for (const line of [...accessLines(app), ...previewLines(app)]) console.log(line);
}

export function previewLines({ name, expiresMs, areJobsHeld, jobs, dataFrom }: AppReport): readonly string[] {
  const held = `The jobs of ${name} are held, because it has the data of ${dataFrom}. deploy --with-jobs lets them run.`;

  return [
    ...(expiresMs === undefined ? [] : [`${name} and its data are deleted at ${timeText(expiresMs)}.`]),
    ...(areJobsHeld && jobs.length > 0 ? [held] : []),
  ];
}

/** Returns undefined if all instances are isolated from their peers. */
export function isolationWarning({ name, instances }: AppReport): string | undefined {
  const exposed = instances.filter(({ isolation, state }) => isolation === 'none' && state === 'ready');
  const peers = [...new Set(exposed.map(({ peer }) => peer))].sort();
  if (peers.length === 0) return undefined;

  return (
    `${name} runs without isolation on ${peers.join(', ')}. It can do all that the user of the peer can, such as ` +
    'start an upgrade. Isolation needs bubblewrap, and a service without isolation: none.'
  );
}

/** Says once why a container or a late process is not ready, if that lasts. `dueMs`: when each line is to be shown. */
function showDelays({ instances }: AppReport, number: number, dueMs: Map<string, number>): void {
  for (const { id, release, isolation, state, problem, isOverdue } of instances) {
    if (release !== number || state === 'ready' || problem === '') continue;
    if (isolation !== 'container' && !isOverdue) continue;

    const line = `${id}: ${problem}${isOverdue ? '. It gets more time, because it may be working on its data' : ''}`;
    showIfLasting(line, dueMs);
  }
}

function showIfLasting(line: string, dueMs: Map<string, number>): void {
  if (!dueMs.has(line)) dueMs.set(line, performance.now() + delayShownMs);
  if (performance.now() < dueMs.get(line)!) return;

  console.log(line);
  dueMs.set(line, Number.POSITIVE_INFINITY);
}

function failureText(name: string, { to, reason, isUnprepared, choice }: Rollout): string {
  const next = isUnprepared
    ? `Nothing starts before the release command has succeeded. See selfman logs ${name}.prepare, fix the cause and deploy again.`
    : 'The peers keep trying to start its instances.';
  const back =
    choice && `To go back to before v${to}, with all data: selfman apps restore ${name} --point ${choice.point}`;

  return [`v${to}: ${reason}.`, next, back].filter(Boolean).join('\n');
}

/** Returns the message for a release that has become live. */
export function liveText(app: AppReport, addresses: readonly string[]): string {
  const { name, release, releases, services } = app;
  const before = predecessorOf(releases, release);
  const isPublic = services.some(({ path }) => path !== '');
  const back = before === undefined ? '' : `    Back to v${before.number}: selfman rollback ${name}`;
  if (isPublic && addresses.length === 0) return `v${release} is live${back}\n${noIngressText}`;
  return `v${release} is live${isPublic ? `: ${addresses.join(' and ')}` : ''}${back}`;
}
