import { afterEach, beforeAll, expect, test, vi } from 'vitest';
import { Workflows } from '../../src/peer/process/workflows/index.ts';
import { runWorkflow } from '../../src/simulator/hosting/workflowFaults/workflowRun.ts';
import { writeFaults } from '../../src/simulator/hosting/workflowFaults/writeFaults.ts';

/** The kinds that have a file of their own, because they take as long as all others. */
export const longKinds: readonly string[] = ['rehearsal', 'database-upgrade'];

const timeout = 600_000;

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

/** Adds the tests that interrupt one kind of workflow at each write and step. */
export function addWorkflowTests(kind) {
  let reference = { writes: 0, steps: [] };

  afterEach(() => vi.restoreAllMocks());

  beforeAll(async () => {
    const spy = vi.spyOn(Workflows.prototype, 'begin');
    reference = { ...(await runWorkflow(kind)), steps: spy.mock.calls.find(([one]) => one.kind === kind)[0].steps };
    spy.mockRestore();
  }, timeout);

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
}
