import { hash } from 'node:crypto';
import { partsOfDataName, withoutStops } from '../../../apps/hosting/index.ts';
import type { RepositoryAccess } from '../../../management/backup/index.ts';
import { partText, type RecoveryPhase } from '../../../management/httpApi/index.ts';
import { ask } from '../../../sdk/client/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { counted } from '../../health/index.ts';
import { newSystemAdvice, withRecovery } from '../backupRounds/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { whenAnswered } from '../data/index.ts';
import { incompleteStopOf } from '../storeRestore/index.ts';
import { addStop, type CommitContext, type RunContext, type Workflow, wholeSystem } from '../workflows/index.ts';
import { recoveryAttemptsMax } from './limits.ts';
import type { RecoveryHost } from './recoveryHost.ts';
import type { RecoveryChoice, RecoveryPlan, RecoverySource } from './recoverySource.ts';
import { awaitImages, restoreKeys, restoreParts, restoreStreams, type Work } from './savedData.ts';
import { adoptAuthority, checkRecords, restoreSettings, restoreSteering } from './savedSettings.ts';

/** The command of an operator. Without `isTakeover` it is a rehearsal. */
export interface RecoveryCommand extends RecoveryChoice, RepositoryAccess {
  readonly isTakeover: boolean;
}

/** The address and the password are sealed. `request` is the same for a command that is repeated. */
export interface RecoveryInput extends RecoveryCommand {
  readonly request: string;
}

interface State {
  readonly plan: RecoveryPlan;
  /** How far an earlier command had come. */
  readonly phase: RecoveryPhase;
  readonly appsToStart: readonly string[];
  /** The stores whose backups have only some of their keys. */
  readonly partialStores: readonly string[];
}

type Run = RunContext<RecoveryInput, State>;
type Commit = CommitContext<RecoveryInput, State>;

const { apps, repository } = systemRecords;
const noTokens = 'Tokens are not restored, because backups omit them: selfman token create makes new ones.';

export function recoveryInputOf(command: RecoveryCommand, seal: SecretSeal): RecoveryInput {
  const { address, password } = command;

  return {
    ...command,
    address: seal.seal(address),
    password: seal.seal(password),
    request: hash('sha256', JSON.stringify(command)),
  };
}

/** Restores a whole system into a new one. After a failure the same command goes on where this one has ended. */
export function totalRecovery(host: RecoveryHost): Workflow<RecoveryInput, State> {
  const recovery = new TotalRecovery(host);

  // A system that has all its data may have newer writes by now.
  const ofData = (restore: (work: Work) => Promise<void>) => (context: Run) =>
    context.state.phase === 'serving' ? Promise.resolve() : recovery.perform(context, restore);

  return {
    kind: 'recovery',
    version: 1,
    isForAdmins: true,
    attemptsMax: recoveryAttemptsMax,
    describe: () => ({ app: wholeSystem, title: 'the recovery of the system' }),
    shortfallOf: ({ plan }) =>
      plan!.missing.length === 0
        ? undefined
        : `everything else is restored except ${plan!.missing.map(partText).join(', ')}`,
    steps: [
      {
        text: 'checks the backups',
        run: (context) => recovery.verify(context),
        commit: (tx, context) => recovery.begin(tx, context),
      },
      { text: 'restores the keys', isPointOfNoReturn: true, run: ofData(restoreKeys) },
      { text: 'restores the records', run: ofData(restoreSettings) },
      { text: 'restores the databases and folders', run: ofData(restoreParts) },
      { text: 'restores the videos', run: ofData(restoreStreams) },
      { text: 'waits for the images', run: ofData(awaitImages), commit: noteData },
      { text: 'takes over from the old system', run: (context) => recovery.takeOver(context), commit: resume },
      { text: 'restores the policy', run: (context) => recovery.finish(context) },
    ],
  };
}

class TotalRecovery {
  readonly #host: RecoveryHost;
  /** By the signal of their attempt. */
  readonly #sources = new WeakMap<AbortSignal, RecoverySource>();

  constructor(host: RecoveryHost) {
    this.#host = host;
  }

  async verify(context: Run): Promise<Partial<State>> {
    const { input } = context;
    const source = await this.#sourceOf(context);
    const choice = { ...input, begunPlan: await this.#begunRehearsal(context) };
    const plan = await source.plan(choice, async (id) => void (await this.#phaseOf(id, context)));

    const records = await source.recordsOf(plan);
    await checkRecords(records);

    const lacksData = (app: string): boolean =>
      plan.missing.some(
        ({ kind, name }) => kind === 'store' || (kind !== 'video' && partsOfDataName(name).app === app),
      );
    const appsToStart = input.isTakeover ? records.saved.runningApps.filter((app) => !lacksData(app)) : [];

    // The system may have got data during the verification.
    return { plan, appsToStart, phase: await this.#phaseOf(plan.id, context) };
  }

  /** Lets the peers read the repository. */
  async begin(tx: RecordTransaction, { id: workflow, input, state }: Commit): Promise<void> {
    const { seal } = this.#host;
    const request = { id: state.plan!.id, ...openedAccess(input, seal), isRehearsal: !input.isTakeover };
    const begun = withRecovery(request, state.phase === 'serving', seal);
    const recovery = { ...begun.recovery, workflow, request: input.request };

    tx.put(repository, { ...(await tx.get(repository)), ...begun, recovery });
  }

  async perform(context: Run, act: (work: Work) => Promise<void>): Promise<void> {
    const { input, state } = context;
    const plan = state.plan!;

    try {
      const source = await this.#sourceOf(context);
      const previews = await checkRecords(await source.recordsOf(plan));
      await act({ host: this.#host, context, source, plan, previews, isTakeover: input.isTakeover, atMs: input.atMs });
    } catch (error) {
      throw new Error(`${(error as Error).message}. Remove the cause, and run the same command again`);
    }
  }

  async takeOver(context: Run): Promise<void> {
    if (context.input.isTakeover) await this.perform(context, adoptAuthority);
  }

  finish(context: Run): Promise<void> {
    return this.perform(context, async (work) => {
      await restoreSteering(work, await this.#accessOf(context));
      for (const line of closingLines(work)) await context.say(line);
    });
  }

  /** Returns the plan of a rehearsal that is repeated. Production goes on saving meanwhile. */
  async #begunRehearsal(context: Run): Promise<string | undefined> {
    const { request, isTakeover } = context.input;
    const { recovery } = (await whenAnswered(() => this.#host.root.records.get(repository), context)) ?? {};

    return !isTakeover && recovery?.request === request ? recovery.id : undefined;
  }

  /** Throws unless the system is new, or was interrupted in this same recovery. */
  async #phaseOf(id: string, context: Run): Promise<RecoveryPhase> {
    const { root, recovery } = this.#host;
    const phase = await whenAnswered(() => recovery.check({ id, isRehearsal: !context.input.isTakeover }), context);
    if (phase !== 'new') return phase;

    const answer = await ask(root.bridge, { kind: 'count' });
    if (!answer.ok) throw new Error(answer.error.message);

    const keys = answer.value.kind === 'integer' ? Number(answer.value.value) : 0;
    if (keys > 0) throw new Error(`this system has ${counted(keys, 'key')}. ${newSystemAdvice}`);

    return phase;
  }

  async #sourceOf(context: Run): Promise<RecoverySource> {
    const source =
      this.#sources.get(context.signal) ?? (await this.#host.openSource(await this.#accessOf(context), context));
    this.#sources.set(context.signal, source);

    return source;
  }

  /** A new key of the system seals the record of the repository again, but not the input. */
  async #accessOf(context: Run): Promise<RepositoryAccess> {
    const { root, seal } = this.#host;
    if (context.state.plan === undefined) return openedAccess(context.input, seal);

    const { address, password, bucketAt } = (await whenAnswered(() => root.records.get(repository), context))!;
    return openedAccess({ address: address!, password, bucketAt }, seal);
  }
}

function openedAccess({ address, password, bucketAt }: RepositoryAccess, seal: SecretSeal): RepositoryAccess {
  return { address: seal.open(address), password: seal.open(password), bucketAt };
}

async function noteData(tx: RecordTransaction): Promise<void> {
  const record = (await tx.get(repository))!;

  tx.put(repository, { ...record, recovery: record.recovery && { ...record.recovery, hasData: true } });
}

async function resume(tx: RecordTransaction, commit: Commit): Promise<void> {
  await startApps(tx, commit);
  if (!commit.input.isTakeover) return;

  const { sources } = systemRecords;
  for (const [name, source] of await tx.list(sources)) tx.put(sources.at(name), { ...source, isPaused: undefined });
}

/** An application that an operator has stopped meanwhile stays stopped. */
async function startApps(tx: RecordTransaction, { state, by, say }: Commit): Promise<void> {
  for (const store of state.partialStores ?? []) {
    const { app } = partsOfDataName(store);
    await addStop(tx, app, incompleteStopOf(store, by));
    say(
      `Warning: ${store} was saved in the middle of a restore, so ${app} stays stopped. Restore that store to an earlier time.`,
    );
  }

  for (const name of state.appsToStart!) {
    const app = await tx.get(apps.at(name));
    if (app === undefined || app.stops?.some(({ by }) => by !== undefined)) continue;

    tx.put(apps.at(name), { ...withoutStops(app), sleep: app.sleep && { phase: 'waking', sinceMs: Date.now() } });
    say(`${name} starts.`);
  }
}

function closingLines({ plan, previews, isTakeover }: Work): readonly string[] {
  const unused = plan.unused.map(
    ({ kind, name, id }) =>
      `No application used the ${kind} ${name}, so it stays in the repository. To get it, deploy one and run: selfman backups restore --${kind} ${name} --snapshot ${id.slice(0, 8)}${isTakeover ? ' --take-over' : ''}`,
  );
  const last = isTakeover
    ? 'Everything else is restored. selfman status --wait returns when it has all its copies.'
    : 'Everything else is restored. The applications are stopped, because they could send mail or call other services: selfman apps start NAME starts one.';

  return [...unused, ...previews.lines, noTokens, ...(plan.missing.length === 0 ? [last] : [])];
}
