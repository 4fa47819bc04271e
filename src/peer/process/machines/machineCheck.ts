import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { failure, type Result } from '../../../foundation/base/index.ts';
import { type NetworkReport, pathTextOf, type SelfTestResult } from '../../../management/httpApi/index.ts';
import type { SystemAccess } from '../maintenance/index.ts';
import { busyPollMs } from '../maintenance/index.ts';
import type { NetworkService } from '../network/index.ts';
import { pathsMsMax } from './limits.ts';

export interface MachineAccess extends SystemAccess {
  readonly network: NetworkService;
}

/** Tries each kind of work on this machine. */
export async function testWork(
  { apps: { runner } }: SystemAccess,
  left: AbortSignal,
): Promise<Result<readonly SelfTestResult[], string>> {
  if (runner === undefined) return failure('it runs no applications');

  return runner.runJob({ kind: 'selfTest', id: randomUUID() }, () => undefined, left);
}

/** Tests the paths between this peer and the others that run. Those of a new peer take a moment. */
export async function testPaths({ network, status }: MachineAccess): Promise<SelfTestResult> {
  const endMs = performance.now() + pathsMsMax;

  for (;;) {
    const { self, peers } = await status.get();
    const running = peers.flatMap((peer) => (peer.status === 'dead' ? [] : peer.name));
    const result = pathsResult(await network.report(), self.name, running);
    if (result.outcome === 'passed' || performance.now() > endMs) return result;

    await pause(busyPollMs);
  }
}

function pathsResult({ pairs }: NetworkReport, self: string, running: readonly string[]): SelfTestResult {
  const own = pairs.filter(
    ({ from, to }) => [from, to].includes(self) && running.includes(from) && running.includes(to),
  );
  const broken = own.find(({ path }) => path === 'none' || path === 'forwarded');
  if (broken === undefined) return { kind: 'paths', outcome: 'passed' };

  return {
    kind: 'paths',
    outcome: 'failed',
    problem: `The path from ${broken.from} to ${broken.to} is not direct: ${pathTextOf(broken)}`,
    remedy: 'Open the peer port between them. selfman network prints the rules',
  };
}
