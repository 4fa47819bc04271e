import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { type App, newApp } from '../app.ts';
import { parseAddress } from '../document/index.ts';
import { withRelease } from '../rollout/newRelease.ts';
import { textOfAddress } from './address.ts';
import { addressProblem, withClaims, withRestoredClaims, withTransfer } from './claims.ts';
import { ownerAt, ownersOf, recipientsOf } from './owners.ts';

const addressOf = (text: string) => parseAddress(text).value;

function planOf(...texts: string[]) {
  const services = texts
    .map(addressOf)
    .map(({ domain, path }, i) => ({ ...web, name: `s${i}`, domains: [domain], path }));
  return { services, jobs: [], prepare: '', files: '', bytes: 0, secrets: {} };
}

/** The records of the applications, as deployments and the manager change them. */
class System {
  apps: App[] = [];

  get(name: string): App {
    return this.apps.find((app) => app.name === name) ?? newApp(name);
  }

  put(app: App): this {
    this.apps = [...this.apps.filter(({ name }) => name !== app.name), app];
    return this;
  }

  /** Without a check, as version 0.5.0 deploys. */
  release(name: string, ...addresses: string[]): this {
    const app = withRelease(this.get(name), planOf(...addresses), 0);
    return this.makeLive(app, app.rollout!.to);
  }

  makeLive(app: App, number: number): this {
    return this.put({ ...app, live: number, rollout: { ...app.rollout!, to: number, phase: 'live' } });
  }

  reconcile(): this {
    const owners = ownersOf(this.apps);
    this.apps = this.apps.map((app) => withClaims(app, this.apps, owners));
    return this;
  }

  deploy(name: string, ...addresses: string[]): string | undefined {
    const problem = addressProblem(name, planOf(...addresses), this.apps);
    if (problem === undefined) this.release(name, ...addresses).reconcile();
    return problem;
  }

  transfer(address: string, name: string): this {
    return this.put(withTransfer(this.get(name), addressOf(address), this.apps).value).reconcile();
  }

  at(address: string): string | undefined {
    return ownerAt(recipientsOf(this.apps), addressOf(address))?.app;
  }
}

function withShop(): System {
  return new System().release('shop', 'example.org').reconcile();
}

test.each(['example.org', 'example.org/blog'])('a second application does not get %s (DOMAIN-1)', (address) => {
  const system = withShop();

  expect(system.deploy('preview', address)).toContain(`${address} belongs to the application shop`);
  expect(system.deploy('shop', address, 'example.org')).toBeUndefined();
});

test.each(['www.example.org', 'shop.localhost'])('%s leads to an application, so it needs a transfer', (alias) => {
  const system = withShop();

  expect(system.deploy('preview', alias)).toContain(`${alias} belongs to the application shop`);
  expect(system.transfer(alias, 'preview').deploy('preview', alias)).toBeUndefined();
  expect(system.at(alias)).toBe('preview');
  expect(withShop().deploy('shop', 'example.org', alias)).toBeUndefined();
});

test('a release that is still being rolled out has its domain', () => {
  const system = new System().put(withRelease(newApp('shop'), planOf('example.org/api'), 0));

  expect(system.deploy('preview', 'example.org')).toContain('belongs to the application shop');
  expect(system.at('example.org/api')).toBe('shop');
});

test('the former owner serves until the new one is live, and both go on deploying', () => {
  const system = withShop().transfer('example.org', 'next');
  expect(system.at('example.org')).toBe('shop');

  system.put(withRelease(system.get('next'), planOf('example.org'), 0)).reconcile();
  expect(system.at('example.org')).toBe('shop');

  system.makeLive(system.get('next'), 1).reconcile();
  expect(system.deploy('shop', 'example.org')).toBeUndefined();
  expect(system.at('example.org')).toBe('next');
  expect(system.transfer('example.org', 'shop').at('example.org')).toBe('shop');
});

test('a path is given and taken back', () => {
  const system = withShop().transfer('example.org/blog/', 'blog');

  expect(system.deploy('blog', 'example.org')).toContain('belongs to the application shop');
  expect(system.deploy('blog', 'example.org/blog')).toBeUndefined();
  expect(['/blog', '/blog/1', '/blogs'].map((path) => system.at(`example.org${path}`))).toEqual([
    'blog',
    'blog',
    'shop',
  ]);
  expect(system.transfer('example.org/blog', 'shop').at('example.org/blog')).toBe('shop');
});

test('a rollback takes no domain back (DOMAIN-3)', () => {
  const system = withShop();
  system.deploy('shop');
  expect(system.deploy('other', 'example.org')).toBeUndefined();

  expect(system.makeLive(system.get('shop'), 1).reconcile().at('example.org')).toBe('other');
});

test('a rollback takes no path back that the owner of the domain has had meanwhile (DOMAIN-3)', () => {
  const system = withShop().transfer('example.org/blog', 'blog');
  system.deploy('blog', 'example.org/blog');
  system.deploy('blog');

  expect(system.makeLive(system.get('blog'), 1).reconcile().at('example.org/blog')).toBe('shop');
});

test('a restored application takes no domain, and keeps its own (DOMAIN-3)', () => {
  const saved = { ...withShop().get('shop'), isStopped: true, claims: [{ ...addressOf('example.org'), rank: 9 }] };
  const system = new System().release('other', 'example.org').reconcile();
  expect(system.put(withRestoredClaims(saved, system.apps)).reconcile().at('example.org')).toBe('other');

  // After a total loss the loser of a conflict may arrive first.
  const loser = { ...new System().release('a', 'example.org').get('a'), isStopped: true };
  const recovered = new System().put(loser).reconcile();
  expect(recovered.put(withRestoredClaims(saved, recovered.apps)).reconcile().at('example.org')).toBe('shop');
});

test.each([
  ['example.org', 'dev'],
  ['example.org/api', 'shop'],
])('a conflict of version 0.5.0 with a shop at %s keeps its routing (DOMAIN-2)', (address, winner) => {
  const system = new System().release('shop', address).release('dev', 'example.org');
  expect(system.at(address)).toBe(winner);

  system.reconcile();
  expect([system.deploy('dev', 'example.org/longer/path'), system.deploy('shop', address)]).toEqual([
    undefined,
    undefined,
  ]);
  expect(system.at(address)).toBe(winner);
});

test('only a transfer takes requests from an application that still names their address (DOMAIN-1)', async () => {
  const names = fc.constantFrom('a', 'b', 'c');
  const addresses = ['x.org', 'x.org/p', 'x.org/p/q', 'y.org'];
  const step = fc.record({
    kind: fc.constantFrom('deploy', 'rollback', 'transfer'),
    name: names,
    some: fc.subarray(addresses),
    number: fc.nat(4),
  });

  const property = fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
    const system = new System();
    for (const { kind, name, some, number } of steps) {
      const before = ownersOf(system.apps);
      const app = system.get(name);

      if (kind === 'deploy') system.deploy(name, ...some);
      else if (kind === 'rollback' && app.releases[number])
        system.makeLive(app, app.releases[number].number).reconcile();
      else if (kind === 'transfer' && some[0] && ownerAt(before, addressOf(some[0]))) system.transfer(some[0], name);

      const after = ownersOf(system.apps);
      const others = before.filter((owner) => owner.app !== name && kind !== 'transfer');
      for (const owner of others) expect(ownerAt(after, owner)?.app, textOfAddress(owner)).toBe(owner.app);

      const settled = system.reconcile().apps;
      expect(system.reconcile().apps.every((one, i) => one === settled[i])).toBe(true);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test.each([
  '',
  'https://example.org',
  'example.org:80',
  'example.org/a b',
  'example.org/?a',
  `example.org/${'a'.repeat(300)}`,
])('"%s" is no address', (text) => expect(parseAddress(text)).toMatchObject({ ok: false }));

test('any text is refused, or is read again from its own output', async () => {
  const texts = fc.oneof(fc.string(), fc.stringMatching(/^[a-cA./-]{1,12}$/));
  const property = fc.property(texts, (text) => {
    const parsed = parseAddress(text);
    if (parsed.ok) expect(parseAddress(textOfAddress(parsed.value))).toEqual(parsed);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});
