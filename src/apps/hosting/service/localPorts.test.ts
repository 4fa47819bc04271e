import { expect, test } from 'vitest';
import { localPortsOf } from './localPorts.ts';

const services = [{ localPorts: [25] }, {}, { localPorts: [25, 'link-local'] }] as const;

test('a service has its own grants, and a build has those of all services', () => {
  const release = { services, hasClosedPorts: true } as const;

  expect(localPortsOf(release, [services[1]])).toEqual([]);
  expect(localPortsOf(release)).toEqual([25, 'link-local']);
});

test('a release of version 0.7.0 keeps all ports', () => {
  expect(localPortsOf({ services: [{}] })).toEqual(['all']);
});
