import {
  type ComponentRecord,
  componentKey,
  componentRecordIn,
  cooldownLeftIn,
  decisionIn,
  decisionPrefix,
  instanceOf,
  jsonIn,
  type LoopDecision,
  type LoopState,
  printable,
} from '../../../appSdk/core/index.ts';
import { failure, type Key, type Result, success } from '../../../base/index.ts';
import type { AppLoopReport, DecisionReport } from '../../../httpApi/index.ts';
import type { AppStores } from './appStores.ts';

/** Reads the loops of applications for operators, and holds them. Their texts are not trusted. */
export class AppLoops {
  readonly #stores: AppStores;

  constructor(stores: AppStores) {
    this.#stores = stores;
  }

  async list(): Promise<Result<readonly AppLoopReport[], string>> {
    const found = await this.#stores.read();
    if (!found.ok) return found;
    const nowMs = Date.now();
    return success(
      found.value.flatMap(({ app, view }) =>
        view.names.flatMap((name) => {
          const record = view.recordOf(name);
          return record?.loop === undefined
            ? []
            : [reportOf(`${app}/${name}`, record, record.loop, view.isAlive(record.holder), nowMs)];
        }),
      ),
    );
  }

  /** Returns the number of loops and components that fail now, by application. */
  async countFailing(): Promise<Result<ReadonlyMap<string, number>, string>> {
    const found = await this.#stores.read();
    if (!found.ok) return found;

    const counts = new Map<string, number>();
    for (const { app, view } of found.value) {
      const running = view.names
        .flatMap((name) => view.recordOf(name) ?? [])
        .filter(({ holder, isHeld }) => view.isAlive(holder) && !isHeld);
      const failing = running.filter(({ isFailing, loop }) => isFailing || loop?.problem);
      counts.set(app, (counts.get(app) ?? 0) + failing.length);
    }

    return success(counts);
  }

  /** Returns the decisions for `APP` or `APP/LOOP`, the newest first; none if there is no such application. */
  async decisions(subject: string, limit: number): Promise<Result<readonly DecisionReport[], string>> {
    const [app = '', name = '*'] = subject.split('/');
    const stores = await this.#stores.read(app);
    if (!stores.ok) return stores;

    const decisions: LoopDecision[] = [];
    for (const { prefix } of stores.value) {
      const rows = await this.#stores.rows(prefix, decisionPrefix);
      if (!rows.ok) return rows;
      decisions.push(...rows.value.flatMap(({ value }) => decisionIn(jsonIn(value)) ?? []));
    }

    const wanted = decisions.filter((one) => name === '*' || one.name === name);
    const newest = wanted.sort((a, b) => b.atMs - a.atMs || b.number - a.number).slice(0, limit);
    return success(newest.map((decision) => decisionReportOf(app, decision)));
  }

  /** Holds or resumes `APP/LOOP`, or with `APP/*` all loops that exist. Returns their names; none if none matches. */
  async hold(pattern: string, isHeld: boolean): Promise<Result<readonly string[], string>> {
    const [app = '', wanted] = pattern.split('/');
    const found = await this.#stores.read(app);
    if (!found.ok) return found;

    const loops = found.value.flatMap(({ prefix, view }) =>
      view.names
        .filter((name) => (wanted === '*' || name === wanted) && view.recordOf(name)?.loop)
        .map((name) => ({ name, prefix })),
    );
    const written = await Promise.all(
      loops.map(({ name, prefix }) => this.#setHold(prefix + componentKey(name), isHeld)),
    );
    const [problem] = written.flatMap((result) => (result.ok ? [] : result.error.message));
    return problem === undefined ? success(loops.map(({ name }) => `${app}/${name}`)) : failure(problem);
  }

  #setHold(key: Key, isHeld: boolean) {
    return this.#stores.store.transact(async (tx) => {
      const record = componentRecordIn(await tx.get(key));
      if (record !== undefined && record.isHeld !== isHeld) tx.put(key, { ...record, isHeld });
    });
  }
}

function reportOf(
  name: string,
  record: ComponentRecord,
  loop: LoopState,
  isAlive: boolean,
  nowMs: number,
): AppLoopReport {
  const { output, problem, advisesUntilMs } = loop;
  const cooldownMs = cooldownLeftIn(loop, nowMs);
  const restraints = [
    ['held', record.isHeld],
    ['failing', problem !== ''],
    ['advises', nowMs < advisesUntilMs],
    ['cooldown', cooldownMs > 0],
  ] as const;
  const [restraint = ''] = restraints.find(([, applies]) => applies) ?? [];
  return {
    name,
    type: printable(record.type),
    token: record.token,
    decisions: record.decisions,
    restraint,
    holder: isAlive ? printable(instanceOf(record.holder)) : '',
    output: typeof output === 'string' ? printable(output) : output,
    leftMs: restraint === 'advises' ? advisesUntilMs - nowMs : restraint === 'cooldown' ? cooldownMs : 0,
    problem: printable(problem),
  };
}

function decisionReportOf(app: string, { name, number, atMs, by, state, text }: LoopDecision): DecisionReport {
  const names = { loop: printable(`${app}/${name}`), by: printable(by), axis: 'tune' };
  return {
    ...names,
    number,
    atMs,
    action: { kind: 'output' },
    evidence: {},
    expected: {},
    state,
    text: printable(text),
  };
}
