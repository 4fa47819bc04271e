import { createHmac } from 'node:crypto';
import { expect } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import type { SourceReport } from '../../src/management/httpApi/index.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Repository } from '../fixtures/testBed/gitea.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

/** A site without instances to start, so that its deployments are short. `build` runs before each release. */
export function siteOf(text: string, build = 'true'): Record<string, string> {
  return {
    'selfman.yaml': `build: ${JSON.stringify(build)}\nservices:\n  web: { static: public }`,
    'public/index.html': text,
  };
}

export function follow(machine: Machine, words: string, token?: string): Promise<string> {
  if (token !== undefined) writeFiles(machine.home, { token });

  return machine.selfman(`git follow ${words} ${token === undefined ? '' : '--token-stdin < token'}`, commandMsMax);
}

export async function sourceOf(machine: Machine, app: string): Promise<SourceReport> {
  return JSON.parse(await machine.selfman(`git status ${app} --json`))[0];
}

/** Waits until the last deployment of the branch has that commit and that state. */
export function untilDeployed(machine: Machine, app: string, hash: string, state = 'live'): Promise<SourceReport> {
  return eventually(async () => {
    const report = await sourceOf(machine, app);
    expect(report.deployments.at(-1), JSON.stringify(report)).toMatchObject({ commit: { hash }, state });

    return report;
  }, commandMsMax);
}

export async function untilStatus(repository: Repository, hash: string, status: string) {
  return eventually(async () => {
    const found = await repository.statusOf(hash);
    expect(found).toMatchObject({ status });

    return found;
  }, commandMsMax);
}

export async function secretOf(machine: Machine, app: string): Promise<string> {
  return /^Secret: (\w+)$/m.exec(await machine.selfman(`git webhook ${app}`))![1]!;
}

/** Sends a webhook as GitHub does, and returns the status of the response. */
export async function sendWebhook(
  machine: Machine,
  app: string,
  secret: string,
  payload: object = {},
): Promise<number> {
  const body = JSON.stringify(payload);
  const signature = `X-Hub-Signature-256: sha256=${createHmac('sha256', secret).update(body).digest('hex')}`;
  const url = `http://${machine.host}/.selfman/webhook/${app}`;

  return Number(
    await machine.clients.run(
      `curl -sS -o /dev/null -w '%{http_code}' -H '${signature}' --json ${shellWord(body)} ${url}`,
    ),
  );
}

/** Lets Gitea send its own webhooks. Returns the id of the hook. */
export async function addWebhook(machine: Machine, app: string, repository: Repository): Promise<number> {
  const config = {
    url: `http://${machine.host}/.selfman/webhook/${app}`,
    content_type: 'json',
    secret: await secretOf(machine, app),
  };

  return (
    await repository.api('POST /hooks', { type: 'gitea', active: true, events: ['push', 'pull_request'], config })
  ).id;
}
