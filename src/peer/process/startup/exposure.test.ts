import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { notePathIn } from '../../folder/index.ts';
import { exposureOf } from './exposure.ts';

const withoutRoot = () => 'it does not run as root';

test('only a new system with a public ingress needs passwords, and only if its peer cannot confine applications', () => {
  const data = mkdtempSync(join(tmpdir(), 'selfman-exposure-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const options = { data, hosts: true, ingress: [{ host: '0.0.0.0', port: 80 }], insecure: false, join: [] };

  expect(exposureOf(options, withoutRoot)).toMatch(/at 0.0.0.0:80 needs passwords.*root. Add the option `secure`/);
  expect(exposureOf(options, () => undefined)).toBeUndefined();
  expect(exposureOf({ ...options, ingress: [{ host: '127.0.0.1', port: 80 }] }, withoutRoot)).toBeUndefined();

  writeFileSync(notePathIn(data), JSON.stringify({ systemId: '1f' }));
  expect(exposureOf(options, withoutRoot)).toBeUndefined();
});
