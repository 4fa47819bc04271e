import { expect, test } from 'vitest';
import { registryPorts } from './registryPorts.ts';

test('builds get the ports of registries and proxies, and no other one of the settings', () => {
  const lines = [
    'registry=http://localhost:4873/',
    '@shop:registry=https://npm.example.org',
    'https-proxy = "http://127.0.0.1:3128"',
    '; registry=http://localhost:8401/',
  ];

  expect(registryPorts(lines.join('\n'))).toEqual([4873, 3128]);
});
