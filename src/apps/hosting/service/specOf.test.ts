import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { containerService } from '../../../../test/fixtures/rigs/containerService.ts';
import { newApp, withRelease, withReplacements, withUnchanged } from '../index.ts';
import { specOf } from './specOf.ts';

test.each([
  [{ path: '' }, { kind: 'process', keptPaths: [], access: { protocol: 'http', route: undefined } }],
  [
    { keep: 'data', goalMs: 5 },
    { keptPaths: ['data'], scaling: { kind: 'latency', goalMs: 5 } },
  ],
  [containerService('web'), { kind: 'container', hasFolder: false, access: { route: { path: '/' } } }],
  [
    { kind: 'files', folder: 'public' },
    { kind: 'static', root: 'public', fallback: undefined },
  ],
  [
    { kind: 'store', engine: 'postgres' },
    { kind: 'postgres', options: {} },
  ],
] as const)('stored service %# has its meaning', (fields, spec) => {
  expect(specOf({ ...web, ...fields })).toMatchObject(spec);
});

test('a store without an engine is Redis, and has no route although its record has a path', () => {
  expect(specOf({ ...web, kind: 'store', path: '/' })).toEqual({ kind: 'redis' });
});

test('a new release keeps the fields that a later version has stored', () => {
  const stored = { ...containerService('web'), later: 1 };
  const services = withUnchanged({ services: withReplacements([stored], []), secrets: {} }, undefined, Object.is);
  const content = { services, jobs: [], prepare: '', hasAllSecrets: true, files: 'f', bytes: 1, secrets: {} } as const;

  expect(withRelease(newApp('shop'), content, 0).releases[0]!.services).toEqual([stored]);
});
