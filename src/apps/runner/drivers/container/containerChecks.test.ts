import { expect, test } from 'vitest';
import { checkHost, lastLiveInstance } from '../../../../../test/fixtures/rigs/checkHost.ts';
import { runContainerChecks } from './containerChecks.ts';

/** Returns `ready`, or why a container that listens does not start. Its check fails with `problem`. */
async function outcomeOf(problem: string, check = {}, changes = {}): Promise<string> {
  const container = {
    settings: { check, image: { ports: [80] } },
    config: { Healthcheck: { Test: ['CMD', 'curl'] } },
    readPorts: async () => [80],
    expand: String,
    test: async () => problem,
  };
  const group = { hasEnded: false };
  const request = { group, host: checkHost({ startTimeoutMs: 0, ...changes }), startMsMax: 0 };

  const outcome = await new Promise<string>((resolve) =>
    runContainerChecks(container, request, (isReady) => isReady && resolve('ready')).then(resolve),
  );
  group.hasEnded = true;
  return outcome;
}

test.each([
  'exit code 1, /bin/sh: curl: not found',
  'exit code 1, bash: line 1: wget: command not found',
  'exit code 127',
  'exit code 255, exec failed: exec: "curl": executable file not found in $PATH',
])('a check that cannot run is left out, unless the file names it: %s', async (problem) => {
  expect(await outcomeOf(problem)).toBe('ready');
  expect(await outcomeOf(problem, { test: ['CMD', 'curl'] }, lastLiveInstance)).toMatch(/set start_timeout$/);
});

test('the failing check of an image stops a new release, but not the last instance of a live one', async () => {
  const problem = 'exit code 1, wget: server returned error: HTTP/1.1 404 Not Found';

  expect(await outcomeOf(problem)).toContain('healthcheck: { disable: true }');
  expect(await outcomeOf(problem, {}, lastLiveInstance)).toBe('ready');
});
