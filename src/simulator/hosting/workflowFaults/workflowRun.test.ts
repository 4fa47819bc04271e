import { afterEach, describe, expect, test, vi } from 'vitest';
import { StoreSpace } from '../../../peer/process/storeRestore/storeSpace.ts';
import { Workflows } from '../../../peer/process/workflows/index.ts';
import { endWorkflow } from '../../../peer/process/workflows/workflowRecord.ts';
import { HostingWorld } from '../hostingWorld.ts';
import { workflowCases } from './cases.ts';
import { runWorkflow } from './workflowRun.ts';

const timeout = 600_000;
const world = new HostingWorld(1);
const kinds = await world.run(() => world.machines[0].request(async ({ operations }) => operations.workflows.kinds));

afterEach(() => vi.restoreAllMocks());

test('each kind of workflow has a case', () => {
  expect(Object.keys(workflowCases).sort()).toEqual([...kinds].sort());
});

test.each(kinds)('%s has its whole effect without a fault', { timeout }, async (kind) => {
  expect(await runWorkflow(kind)).toMatchObject({ end: 'done', problems: [] });
});

describe('the test catches', () => {
  async function expectProblem(kind, fault, text) {
    const { writes } = await runWorkflow(kind);

    for (let write = writes - 1; write >= 0; write--) {
      const { problems } = await runWorkflow(kind, { fault, write });
      if (problems.some((problem) => problem.startsWith(text))) return;
    }

    expect.fail(`No run has the problem ${text}`);
  }

  test('a restore without a fence', { timeout }, async () => {
    vi.spyOn(StoreSpace.prototype, 'whileFenced').mockImplementation((work) => work());

    await expectProblem('store-restore', 'owner paused', 'OPS-9: a former owner of a store-restore');
  });

  test('a cancellation that undoes nothing', { timeout }, async () => {
    vi.spyOn(Workflows.prototype, 'cancel').mockImplementation((tx, record) =>
      endWorkflow(tx, record, { state: 'cancelled', problem: 'it was cancelled' }),
    );

    await expectProblem('database-conversion', 'cancelled', 'OPS-8: a database-conversion was undone');
  });
});
