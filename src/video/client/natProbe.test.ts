import { expect, test } from 'vitest';
import { natClassOf } from './natProbe.ts';

const candidate = (address: string, port: number, type: string, transport = 'udp') =>
  `a=candidate:1 1 ${transport} 2113937151 ${address} ${port} typ ${type} generation 0\r\n`;
const hidden = candidate('0f6d.local', 5000, 'host') + candidate('0f6d.local', 9, 'host', 'tcp');

test.each([
  ['unknown', ''],
  ['blocked', hidden],
  ['open', candidate('203.0.113.5', 5000, 'host') + candidate('203.0.113.5', 5000, 'srflx')],
  ['stable', hidden + candidate('203.0.113.5', 6000, 'srflx') + candidate('2001:db8::1', 6001, 'srflx')],
  ['varying', hidden + candidate('203.0.113.5', 6000, 'srflx') + candidate('203.0.113.5', 6001, 'srflx')],
])('the candidates show the class %s', (expected, sdp) => {
  expect(natClassOf(`v=0\r\n${sdp}`)).toBe(expected);
});
