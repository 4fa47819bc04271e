import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { Guard } from '../../src/apps/runner/machine/guard.ts';
import { ProcessGroup } from '../../src/apps/runner/machine/processGroup.ts';
import { pause, until } from '../fixtures/peers/processes.ts';

const scriptCount = 20;
const suspendedMs = 50;

test('a script that runs a step through su goes on after a suspension', async () => {
  const guard = new Guard(join(tmpdir(), 'selfman-suspension'));
  const launch = { words: ['sh', '-c', 'su nobody -s /bin/sh -c "echo begun; cat"; echo done'], uid: undefined };

  for (let i = 0; i < scriptCount; i++) {
    let output = '';
    const input = new PassThrough();
    const group = new ProcessGroup(launch, { cwd: '/', env: { PATH: '/usr/bin:/bin' }, input }, guard, (chunk) => {
      output += chunk;
    });
    onTestFinished(() => group.kill());
    await until('the step', async () => output.includes('begun') || undefined);

    const resume = group.suspend();
    await pause(suspendedMs);
    resume();
    input.end();

    await until('the end of the script', async () => output.includes('done') || undefined);
    expect((await group.ended).code).toBe(0);
  }
});
