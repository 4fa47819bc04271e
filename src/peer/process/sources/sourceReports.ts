import { type Attempt, holdOf, holdsPlace } from '../../../apps/hosting/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import type { CommitDeployment, SourceReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { readSource, type SourceState } from './sourceRecords.ts';

const { sourceProblems, sources } = systemRecords;

/** Returns all followed branches. Each has a transaction of its own, so that busy applications do not starve the list. */
export async function listSources(records: RecordStore): Promise<Result<readonly SourceReport[], string>> {
  const all = await records.list(sources);
  if (!all.ok) return all;

  const found = await Promise.all(
    [...all.value].map(([name, stored]) =>
      records.transact(async (tx) => reportOf(await readSource(tx, stored), await tx.get(sourceProblems.at(name)))),
    ),
  );

  return found.find((one) => !one.ok) ?? { ok: true, value: found.flatMap((one) => (one.ok ? one.value : [])) };
}

function reportOf({ source, states }: SourceState, problem: string | undefined): SourceReport {
  const { url, folder, api, previewsMax, options, by, main } = source;
  const open = source.pulls.filter(({ isClosed }) => !isClosed);

  return {
    ...options,
    app: main.app,
    url,
    branch: main.branch,
    folder,
    api,
    previewsMax,
    hasToken: source.token !== undefined,
    by,
    head: main.head,
    isRequested: main.isRequested ?? main.attempts.at(-1)?.isPostponed,
    isEnding: source.isEnding,
    problem,
    hold: holdOf(source, states),
    deployments: main.attempts.map(deploymentOf),
    pullRequests: open.map((pull) => {
      const { number, title, app, attempts, isRequested } = pull;
      const last = attempts.at(-1);
      const hasExpired = last?.release !== undefined && states.get(app)!.app === undefined;
      const deployment = last && !hasExpired ? deploymentOf(last) : undefined;

      return { number, title, app, isRequested, hasPlace: holdsPlace(pull, states.get(app)!), deployment };
    }),
  };
}

function deploymentOf({ number, commit, state, beganMs, release, problem }: Attempt): CommitDeployment {
  return { number, commit, state, beganMs, release, problem };
}
