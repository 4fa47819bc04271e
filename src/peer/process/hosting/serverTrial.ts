import { randomUUID } from 'node:crypto';
import { type Container, expand, type LookUp, type PinnedImage } from '../../../apps/hosting/index.ts';
import type { ImageTrial } from '../../../apps/runner/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import type { HostRunner } from '../runtime/index.ts';

export interface TrialRequest {
  readonly app: string;
  readonly container: Container;
  readonly pinned: PinnedImage;
  readonly secretOf: LookUp;
}

/** Finds out whether an image can run a managed database with the command of a container. */
export async function tryServer(
  runner: Pick<HostRunner, 'runJob'>,
  { app, container: { source, command = [] }, pinned, secretOf }: TrialRequest,
  left: AbortSignal,
): Promise<Result<ImageTrial, string>> {
  const serverCommand: string[] = [];
  for (const template of command) {
    const word = expand(template, secretOf);
    if (!word.ok) return word;
    serverCommand.push(word.value);
  }

  return runner.runJob({ kind: 'trial', id: randomUUID(), app, source, pinned, serverCommand }, () => undefined, left);
}
