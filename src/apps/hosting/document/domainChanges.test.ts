import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { withAddedDomain, withoutDomain } from './domainChanges.ts';
import { withDomains } from './givenDomains.ts';

const full = (label: string) => `${label}.example.org`;
const labelsOf = ({ services }) =>
  services.map(({ domains }) => domains.join().replaceAll('.example.org', '')).join(' ');

/** Returns the release after `live`, for a file and options with these names. */
function deployed(live, ofFile: string[], ofOptions: string[] = []) {
  const liveDomains = live?.services[0].domains.map((domain) => ({ service: 'web', domain }));
  const setup = { secrets: [], baseDomain: 'example.org', remembered: live?.remembered, liveDomains };
  const options = ofOptions.map((label) => ({ domain: full(label) }));

  return withDomains([{ ...web, domains: ofFile.map(full) }], { app: 'shop', options, setup }).value;
}

test.each([
  ['an option', [], ['a'], 'a'],
  ['the policy', [], [], 'shop'],
  ['the file', ['a'], [], 'a'],
  ['an option instead of the file', ['other'], ['a'], 'a'],
])('DOMAIN-4: a name from %s stays beside a further one', (_name, ofFile, ofOptions, first) => {
  const live = deployed(undefined, ofFile, ofOptions);

  for (const next of [deployed(live, ofFile, ['b']), withAddedDomain(live, full('b')).value]) {
    for (const later of [next, deployed(next, ofFile), deployed(next, ofFile, [first])])
      expect(labelsOf(later)).toBe(`${first},b`);

    expect(labelsOf(deployed(withoutDomain(next, full('b')).value, ofFile))).toBe(first);
    expect(labelsOf(deployed(withoutDomain(next, full(first)).value, ofFile))).toBe('b');
  }
});

test('the domains of the file still change after one was added', () => {
  const live = withAddedDomain(deployed(undefined, ['a']), full('b')).value;

  expect(labelsOf(deployed(live, ['c', 'd']))).toBe('c,d,b');
});

test('a domain goes to all services of one site, and to no other', () => {
  const at = (name, label, path) => ({ ...web, name, path, domains: [full(label)] });
  const plan = { services: [at('web', 'a', '/'), at('api', 'a', '/api'), at('admin', 'c', '/')] };

  expect(labelsOf(withAddedDomain(plan, full('b')).value)).toBe('a,b a,b c');
  expect(withAddedDomain(plan, full('a'), 'admin').error).toContain('two services');
  expect(withAddedDomain(plan, full('b'), 'db').error).toContain('no service db');
  expect(withoutDomain(plan, full('c')).error).toContain('last domain of admin');
});
