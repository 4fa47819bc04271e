import { encode, failure, type Key, type Result, success } from '../../../foundation/base/index.ts';
import type { AppLoopReport, DecisionReport } from '../../../management/httpApi/index.ts';
import {
  adviceLeftIn,
  type ComponentRecord,
  componentKey,
  componentRecordIn,
  cooldownLeftIn,
  decisionIn,
  decisionPrefix,
  decoded,
  instanceOf,
  jsonIn,
  type LoopDecision,
  type LoopState,
  printable,
  ringKey,
  ringRecord,
} from '../../../sdk/appSdk/core/index.ts';
import { bytes, textKey } from '../../../sdk/client/index.ts';
import type { AppStore, AppStores } from './appStores.ts';
import { placementReportOf, problemOf } from './ringReports.ts';

/** Reads the loops of applications for operators, and holds them. Their texts are not trusted. */
export class AppLoops {
  readonly #stores: AppStores;

  constructor(stores: AppStores) {
    this.#stores = stores;
  }

  async list(): Promise<Result<readonly AppLoopReport[], string>> {
    const found = await this.#stores.read();
    if (!found.ok) return found;

    return success(found.value.flatMap(reportsOf));
  }

  /** Returns the number of loops, components and callable types that fail now, by application. */
  async countFailing(): Promise<Result<ReadonlyMap<string, number>, string>> {
    const found = await this.#stores.read();
    if (!found.ok) return found;

    const counts = new Map<string, number>();
    for (const { app, view, ringView, types } of found.value) {
      const running = view.names
        .flatMap((name) => view.recordOf(name) ?? [])
        .filter(({ holder, isHeld }) => view.isAlive(holder) && !isHeld);
      const failing = running.filter(({ isFailing, loop }) => isFailing || loop?.problem);

      // A hold does not stop the handlers of a type, so their failures still count.
      const failingTypes = types.filter((type) => problemOf(ringView, type) !== '');
      counts.set(app, (counts.get(app) ?? 0) + failing.length + failingTypes.length);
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

    const isWanted = (name: string): boolean => wanted === '*' || name === wanted;
    const loops = found.value.flatMap(({ prefix, view, types }) => [
      ...view.names
        .filter((name) => isWanted(name) && view.recordOf(name)?.loop)
        .map((name) => ({ name, write: () => this.#setHold(prefix + componentKey(name), isHeld) })),
      ...types
        .filter(isWanted)
        .map((name) => ({ name, write: () => this.#setRingHold(prefix + ringKey(name), isHeld) })),
    ]);

    const written = await Promise.all(loops.map(({ write }) => write()));
    const [problem] = written.flatMap((result) => (result.ok ? [] : result.error.message));
    return problem === undefined ? success(loops.map(({ name }) => `${app}/${name}`)) : failure(problem);
  }

  #setHold(key: Key, isHeld: boolean) {
    return this.#stores.store.transact(async (tx) => {
      const record = componentRecordIn(await tx.get(key));
      if (record !== undefined && record.isHeld !== isHeld) tx.put(key, { ...record, isHeld });
    });
  }

  #setRingHold(key: Key, isHeld: boolean) {
    return this.#stores.store.as(textKey, bytes).transact(async (tx) => {
      const value = await tx.get(key);
      const ring = value && decoded(ringRecord, value);
      if (ring !== undefined && ring.isHeld !== isHeld) tx.put(key, encode(ringRecord, { ...ring, isHeld }));
    });
  }
}

function reportsOf({ app, view, ringView, types }: AppStore): readonly AppLoopReport[] {
  const loops = view.names.flatMap((name) => {
    const record = view.recordOf(name);
    if (record?.loop === undefined) return [];

    return [reportOf(`${app}/${name}`, record, record.loop, view.isAlive(record.holder), Date.now())];
  });

  return [...loops, ...types.map((type) => placementReportOf(app, ringView, type))];
}

function reportOf(
  name: string,
  record: ComponentRecord,
  loop: LoopState,
  isAlive: boolean,
  nowMs: number,
): AppLoopReport {
  const { output, problem } = loop;
  const adviceMs = adviceLeftIn(loop, nowMs);
  const cooldownMs = cooldownLeftIn(loop, nowMs);
  const restraints = [
    ['held', record.isHeld],
    ['failing', problem !== ''],
    ['advises', adviceMs > 0],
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
    leftMs: restraint === 'advises' ? adviceMs : restraint === 'cooldown' ? cooldownMs : 0,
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
