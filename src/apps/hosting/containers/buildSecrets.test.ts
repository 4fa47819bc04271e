import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseAppFile } from '../document/appFile.ts';
import { planOfDockerfile } from '../document/containers/dockerfilePlan.ts';
import { unusedSecrets } from '../variables.ts';
import { buildSecretsOf } from './buildSecrets.ts';
import { gatedSettingIn } from './requirements.ts';

const dockerfile = `FROM node
# RUN --mount=type=secret,id=old true
RUN --mount=type=cache,id=cache,target=/c --mount=type=secret,id=npm-token \\
    --mount=target=/root/.aws/credentials,type=secret true`;

test('the secrets of builds count as used, and need the current version on all peers', () => {
  const text = 'build_secrets: [NPM_TOKEN]\nservices: { web: { dockerfile: Dockerfile } }';
  const plan = parseAppFile(text, { has: () => true, read: () => dockerfile }).value;

  expect(unusedSecrets(plan, ['NPM_TOKEN', 'npm_token', 'credentials', 'old', 'cache'])).toEqual(['old', 'cache']);
  expect(gatedSettingIn(plan)).toBe('a build with secrets');
  expect(gatedSettingIn(planOfDockerfile(dockerfile))).toBe('a build with secrets');
  expect(gatedSettingIn(planOfDockerfile('FROM node'))).toBeUndefined();
});

test.each(['SELFMAN_REGISTRIES', 'SELFMAN_VALUE_1', 'a-b'])('build_secrets refuses %s', (name) => {
  const parsed = parseAppFile(`build_secrets: [${name}]\nservices: { web: { command: a } }`);

  expect(parsed).toMatchObject({ error: [{ text: expect.stringContaining('Invalid build_secrets') }] });
});

test('the id of a mount is found in any order of its options', async () => {
  const options = fc.shuffledSubarray(['type=secret', 'id=KEY', 'target=/a/b', 'required', 'env=X'], { minLength: 5 });

  await fc.assert(
    fc.property(options, (all) => {
      expect(buildSecretsOf(planOfDockerfile(`FROM a\nRUN --mount=${all.join()} true`))).toEqual(['KEY']);
    }),
    { seed: 1 },
  );
});
