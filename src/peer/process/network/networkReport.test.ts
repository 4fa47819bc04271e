import { expect, test } from 'vitest';
import { networkReport } from './networkReport.ts';

const hosts = { a: '203.0.113.1', b: '203.0.113.2', c: '203.0.113.3' };

/** `links` changes direct links, by keys such as `ab`. */
function reportWith(links, peers = {}) {
  const names = Object.keys(hosts);
  const linksOf = (from) =>
    names
      .filter((to) => to !== from)
      .map((to) => ({ to, path: { kind: 'direct', roundTripMs: 1 }, seenAs: hosts[to], ...links[from + to] }));
  return networkReport(
    names.map((name) => ({ name, address: `${hosts[name]}:7401`, links: linksOf(name), ...peers[name] })),
  );
}

const dialledBack = { path: { kind: 'dial-back', roundTripMs: 1 }, dialError: 'no answer' };
const undialled = { ca: { seenAs: undefined }, cb: { seenAs: undefined } };

test('direct paths are no problem', () => {
  const { pairs, problems } = reportWith({});
  expect(pairs.map(({ from, to }) => from + to)).toEqual(['ab', 'ac', 'ba', 'bc', 'ca', 'cb']);
  expect(problems).toEqual([]);
});

test('a blocked port is named with the rules that open it', () => {
  expect(reportWith({ ac: dialledBack, bc: dialledBack, ...undialled }).problems).toEqual([
    {
      text: expect.stringContaining('a, b cannot reach TCP port 7401 of c at 203.0.113.3: no answer.'),
      rules: [hosts.a, hosts.b].map((host) => `ufw allow from ${host} to any port 7401 proto tcp`),
    },
  ]);
});

test('NAT is told from a firewall by the address from which the peer arrives', () => {
  const link = { ...dialledBack, seenAs: '::ffff:203.0.113.99' };
  const [problem] = reportWith({ ac: link, bc: link, ...undialled }).problems;
  expect(problem.text).toMatch(/^c is behind NAT.*port 7401 of 203.0.113.99/);
});

test('a third peer without a substitute is named', () => {
  const link = { path: { kind: 'forwarded', via: 'c', roundTripMs: 2 }, dialError: 'no answer' };
  expect(reportWith({ ab: link, ba: link }).problems.at(-1).text).toContain('a and b reach each other only through c');
});

test('older and dead peers are not shown as reachable', () => {
  const { pairs, problems } = reportWith(
    {},
    { b: { isOlder: true, links: undefined }, c: { isDead: true, links: undefined } },
  );
  expect(pairs.filter(({ from }) => from === 'a').map(({ path }) => path)).toEqual(['older', 'none']);
  expect(problems.map(({ text }) => text)).toEqual([
    expect.stringContaining('Upgrade it'),
    expect.stringContaining('c does not answer'),
  ]);
});
