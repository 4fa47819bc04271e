import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { releaseOf } from '../app.ts';
import { loginsOf } from '../routeLogins.ts';
import { withPresentPasswords } from './keptPasswords.ts';

const guardedBy = (hash: string, more = {}) => ({
  services: [{ ...web, basicAuth: [{ name: 'ann', hash }], ...more }],
});

/** Deploys plans one after the other. The command `bad` does not start. */
function deployed(...plans: readonly object[]): AppCluster {
  const cluster = new AppCluster('abc', { fault: ({ command }) => (command === 'bad' ? 'exit code 1' : undefined) });
  for (const plan of plans) {
    cluster.deploy(plan);
    cluster.run(30);
  }

  return cluster;
}

test('UNDO-3: a failed release leaves the password that it adds, and replaces none', () => {
  const adding = deployed({}, guardedBy('new', { command: 'bad' }));
  const replacing = deployed(guardedBy('old'), guardedBy('new', { command: 'bad' }));

  expect([adding.app.live, loginsOf(adding.app, 'web')]).toEqual([1, [{ name: 'ann', hash: 'new' }]]);
  expect(loginsOf(replacing.app, 'web')).toEqual([{ name: 'ann', hash: 'old' }]);
});

test('UNDO-3: the rollback after a broken path keeps the password and the newer secret', () => {
  const services = [{ ...web, secrets: ['KEY'] }];
  const cluster = deployed(
    { services, secrets: { KEY: 'leaked' } },
    { ...guardedBy('new', { secrets: ['KEY'] }), secrets: { KEY: 'new' } },
  );

  const regressions = [{ app: 'shop', release: 2, previous: 1, path: 'GET /' }];
  cluster.amend = (_peer, report) => ({ ...report, regressions });
  cluster.run(40);

  const { app } = cluster;
  expect(releaseOf(app, app.live)).toMatchObject({ copyOf: 1, secrets: { KEY: 'new' } });
  expect(loginsOf(app, 'web')).toEqual([{ name: 'ann', hash: 'new' }]);
});

test('an earlier release gets the present password, also under another name of its service', () => {
  const { app } = deployed(guardedBy('old'), guardedBy('new', { name: 'site' }));

  expect(releaseOf(withPresentPasswords(app, 1), 1).services[0].basicAuth).toEqual([{ name: 'ann', hash: 'new' }]);
});

test('an earlier release that gets a password closes the ports that would bypass it, and follows plain_http', () => {
  const publicPorts = [{ published: 8080 }, { published: 2222 }];
  const { app } = deployed({ services: [{ ...web, publicPorts }] }, guardedBy('new', { allowsPlainHttp: true }));

  expect(releaseOf(withPresentPasswords(app, 1), 1).services[0]).toMatchObject({
    publicPorts: [{ published: 2222 }],
    allowsPlainHttp: true,
  });
});
