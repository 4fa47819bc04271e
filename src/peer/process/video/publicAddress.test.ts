import { expect, test } from 'vitest';
import { publicAddressOf } from './publicAddress.ts';

test.each([
  ['127.0.0.1:8080', undefined, 'http://127.0.0.1:8080', 'stun:127.0.0.1:8080'],
  ['0.0.0.0:80', undefined, 'http://203.0.113.7', 'stun:203.0.113.7:80'],
  ['2001:db8::7:8080', undefined, 'http://[2001:db8::7]:8080', 'stun:[2001:db8::7]:8080'],
  ['0.0.0.0:8080', 'https://a.example.org/', 'https://a.example.org', 'stun:a.example.org:8080'],
  ['', 'https://a.example.org', '', ''],
])('the ingress %s with the public URL %s', (ingress, publicUrl, url, stunUrl) => {
  expect(publicAddressOf({ ingress, publicUrl, relay: '203.0.113.7:41000' })).toEqual({ url, stunUrl });
});
