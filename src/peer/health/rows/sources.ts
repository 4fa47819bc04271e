import { lastRealOf, shortHashOf } from '../../../management/httpApi/index.ts';
import { type Row, row } from '../row.ts';

/** Hosts of repositories have short outages, and nothing that runs depends on them. */
const unreadableMs = 30 * 60_000;

export const sourceRows: readonly Row[] = [
  row({
    id: 'git/APP',
    severity: 'warning',
    alert: { name: 'GitUnreadable', afterMs: unreadableMs },
    when: 'the last request to the repository of a followed branch, or to its API, has failed',
    nextStep: 'Check the host. If the token or the branch has changed, run `selfman git follow` again.',
    source: 'sources',
    *find(all) {
      for (const { app, branch, problem } of all)
        if (problem !== undefined) yield { app, cause: `${app} follows ${branch}, but ${problem}` };
    },
  }),
  row({
    id: 'push/APP',
    severity: 'warning',
    alert: { name: 'PushFailed', afterMs: 0 },
    when: 'the deployment of the newest commit of a followed branch has failed',
    nextStep: '`selfman git log APP` shows why. Push a fix, or run `selfman git deploy APP`.',
    source: 'sources',
    *find(all) {
      for (const { app, branch, hold, deployments } of all) {
        const last = lastRealOf(deployments);
        if (last?.state === 'failed' && hold === undefined)
          yield { app, cause: `${shortHashOf(last.commit.hash)} of ${branch} is not deployed: ${last.problem}` };
      }
    },
  }),
];
