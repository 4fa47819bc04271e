import { expect, onTestFinished, test, vi } from 'vitest';
import { interfacesAgeMsMax } from '../core/limits.ts';
import { OwnAddresses } from './ownAddresses.ts';

const interfaces = ['127.0.0.1', '::1', '172.17.0.1', '203.0.113.1', 'fe80::1', 'fd00::1', '2001:db8::1'];
const optionsAt = (host: string) => ({ hosts: true, ingress: [{ host, port: 80 }], publicAddresses: ['203.0.113.9'] });

test.each([
  ['::', ['203.0.113.1', '2001:db8::1']],
  ['0.0.0.0', ['203.0.113.1']],
  ['2001:DB8:0::1', ['2001:db8::1']],
  ['127.0.0.1', []],
])('an ingress at %s serves at the public addresses %j', (host, onInterfaces) => {
  expect(new OwnAddresses(optionsAt(host), () => interfaces).report).toEqual({ given: ['203.0.113.9'], onInterfaces });
});

test('the addresses follow the interfaces, and stay while those cannot be listed', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());

  const lists = [['203.0.113.1'], undefined, ['203.0.113.2']];
  const own = new OwnAddresses(optionsAt('::'), () => lists.shift());
  const reported = [0, 1, 2].flatMap(() => {
    vi.advanceTimersByTime(interfacesAgeMsMax);
    return own.report.onInterfaces;
  });

  expect(reported).toEqual(['203.0.113.1', '203.0.113.1', '203.0.113.2']);
});
