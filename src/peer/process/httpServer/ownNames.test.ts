import { expect, test } from 'vitest';
import { originProblem } from '../../../management/httpApi/client/index.ts';
import { checkOptions } from '../core/options.ts';
import { ownNames } from './ownNames.ts';

const refusedName = /^Rejected, because .* is not a known name .* start the peer with --host and that name\.$/;
const refusedSite = /^Rejected, because the request comes from another web site/;

/** The response of a peer that listens at `http` to a request with these headers. */
function response(headers: Readonly<Record<string, string>>, method = 'GET', http = '127.0.0.1:8401'): string {
  const checked = checkOptions({ name: 'a', data: 'a', host: 'Rack3.example.org', http, insecure: true });
  if (!checked.ok) throw new Error(checked.error);
  const all: Readonly<Record<string, string>> = { host: '127.0.0.1:8401', ...headers };
  return originProblem(method, (name) => all[name], ownNames(checked.value)) ?? 'answered';
}

test('requests of programs and of the page of the peer are allowed', () => {
  expect(response({}, 'POST')).toBe('answered');
  expect(response({ 'sec-fetch-mode': 'cors' }, 'POST')).toBe('answered');
  expect(response({ 'sec-fetch-site': 'same-origin' })).toBe('answered');
  expect(response({ 'sec-fetch-site': 'none', 'sec-fetch-dest': 'document' })).toBe('answered');
  expect(response({ origin: 'http://127.0.0.1:8401' }, 'POST')).toBe('answered');
});

test('requests from pages of other sites are rejected', () => {
  const form = { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document', origin: 'http://evil.example' };
  expect(response(form, 'POST')).toMatch(refusedSite);
  expect(response({ 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'image' })).toMatch(refusedSite);
  expect(response({ origin: 'http://evil.example' }, 'POST')).toMatch(refusedSite);
  expect(response({ origin: 'null' }, 'POST')).toMatch(refusedSite);
  expect(response({ origin: 'http://127.0.0.1:8080' }, 'POST')).toMatch(refusedSite);
});

test('a link on another site can open the page', () => {
  expect(response({ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' })).toBe('answered');
});

test('IP addresses and configured names are allowed, other names are not', () => {
  for (const host of ['localhost:8401', '[::1]:8401', '10.0.0.7', 'rack3.example.org:8401', 'RACK3.example.org.']) {
    expect(response({ host })).toBe('answered');
  }
  for (const host of ['evil.example:8401', 'rack3', 'localhost.evil.example', '::']) {
    expect(response({ host })).toMatch(refusedName);
  }
});

test('a peer that other machines can reach also allows names of the local network', () => {
  for (const host of ['peer-a:8401', 'a-0.peers.default.svc.cluster.local', 'peers.example.net:8401']) {
    const said = response({ host }, 'GET', 'peers.example.net:8401');
    expect(said).toBe('answered');
  }
  expect(response({ host: 'evil.example' }, 'GET', '0.0.0.0:8401')).toMatch(refusedName);
});

test('if a proxy changes the Host header, the error says how to configure the proxy', () => {
  expect(response({ origin: 'http://console.example.org' }, 'POST')).toMatch(/must pass the Host header unchanged/);
});
