import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { StoreSpace } from '../../../peer/process/storeRestore/storeSpace.ts';
import { Workflows } from '../../../peer/process/workflows/index.ts';
import { endWorkflow } from '../../../peer/process/workflows/workflowRecord.ts';
import { HostingWorld } from '../hostingWorld.ts';
import { workflowCases } from './cases.ts';
import { runWorkflow } from './workflowRun.ts';
import { writeFaults } from './writeFaults.ts';

const timeout = 600_000;
const world = new HostingWorld(1);
const kinds = await world.run(() => world.machines[0].request(async ({ operations }) => operations.workflows.kinds));

afterEach(() => vi.restoreAllMocks());

/** Returns the problems of the runs, each with the number of the write that has met the fault. */
async function problemsWith(kind, fault, writes) {
  const problems = [];
  for (let write = 0; write < writes; write++)
    for (const problem of (await runWorkflow(kind, { fault, write })).problems) problems.push(`${write}: ${problem}`);

  return problems;
}

/** Calls `change` with the definition of each workflow of a kind that a peer begins. That peer is its first owner. */
function onBegin(kind, change) {
  const { begin } = Workflows.prototype;

  return vi.spyOn(Workflows.prototype, 'begin').mockImplementation(function (workflow, ...rest) {
    if (workflow.kind === kind) change(workflow);
    return begin.call(this, workflow, ...rest);
  });
}

/** Lets one function of a step do its work and then throw. A transaction with a conflict calls `commit` again. */
function letFail(step, name, isOnce) {
  const original = step[name];

  step[name] = async (...args) => {
    if (isOnce) step[name] = original;
    await original(...args);
    throw new Error('it was made to fail');
  };
}

test('each kind of workflow has a case', () => {
  expect(Object.keys(workflowCases).sort()).toEqual([...kinds].sort());
});

describe.each(kinds)('%s', (kind) => {
  let reference = { writes: 0, steps: [] };

  beforeAll(async () => {
    const spy = vi.spyOn(Workflows.prototype, 'begin');
    reference = { ...(await runWorkflow(kind)), steps: spy.mock.calls.find(([one]) => one.kind === kind)[0].steps };
    spy.mockRestore();
  }, timeout);

  test('has its whole effect without a fault', () => {
    expect(reference).toMatchObject({ end: 'done', problems: [] });
  });

  test.each(Object.keys(writeFaults))('is done or undone at each write: %s', { timeout }, async (fault) => {
    const { writes, steps } = reference;

    expect(writes).toBeGreaterThan(steps.length);
    expect(await problemsWith(kind, fault, writes)).toEqual([]);
  });

  test('is undone if a step fails, and repeats the step past its point of no return', { timeout }, async () => {
    const { steps } = reference;

    for (const [index, step] of steps.entries())
      for (const name of ['run', 'commit'].filter((one) => one in step)) {
        const isPastReturn = steps.slice(0, index + 1).some(({ isPointOfNoReturn }) => isPointOfNoReturn);
        const spy = onBegin(kind, (workflow) => letFail(workflow.steps[index], name, isPastReturn));

        const { end, problems } = await runWorkflow(kind);
        spy.mockRestore();
        expect({ end, problems }, `${step.text}: ${name}`).toEqual({
          end: isPastReturn ? 'done' : 'failed',
          problems: [],
        });
      }
  });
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
