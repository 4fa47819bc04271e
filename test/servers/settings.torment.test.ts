import { describe, expect, test } from 'vitest';
import { guestAddress, retried } from '../fixtures/guest/guest.ts';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { unit } from '../fixtures/guest/guestServer.ts';

const { server, apps } = guestForTests();

describe('under systemd', { timeout: guestMsMax }, () => {
  test('a container gets its limits, also above those of the unit, and no swap', async () => {
    const limits = 'mem_limit: 64m, ulimits: { memlock: -1, stack: -1, nofile: 100000, rtprio: 10 }';
    await server.writeFiles('limited', {
      'compose.yaml': `services: { web: { image: busybox, ports: ["80"], ${limits} } }\n`,
    });
    await server.run('selfman deploy ./limited --domain limited.test');

    const line = 'ulimit -l; ulimit -n; ulimit -r; ulimit -s; cd /sys/fs/cgroup; cat memory.max memory.swap.max';
    const shown = (await apps.shell('limited', line)).trim().split('\n');

    expect(shown).toEqual(['unlimited', '100000', '0', 'unlimited', String(64 * 2 ** 20), '0']);
    expect(await server.run('selfman logs limited')).toContain('The ulimit rtprio is lowered to 0');
  });

  test('without memory, the kernel kills instances before databases, and the peer last', async () => {
    const patterns = ['^node server[.]mjs', '^httpd', '^/usr/lib/postgresql/.*/postgres ', 'runner/main[.]js'];
    const lines = patterns.map((pattern) => `cat /proc/$(pgrep -of '${pattern}')/oom_score_adj`);

    expect(await server.run(lines.join('\n'))).toBe('500\n500\n250\n0\n');
  });

  test('a container does not reach the peer at an address that the machine gets later', async () => {
    const connectTo = (address: string) => apps.shell('pulled', `nc ${address} 8401`);
    expect(await connectTo(guestAddress)).toContain('Permission denied');

    await server.run('ip tuntap add idle mode tap; ip address add 203.0.113.7/24 dev idle; ip link set idle up');
    await retried(async () => expect(await connectTo('203.0.113.7')).toContain('Permission denied'));
  });

  test('status --wait after a start returns when the applications serve', async () => {
    expect(await server.run(`systemctl restart ${unit}; selfman status --wait`)).not.toContain('No instance');
  });

  test('a container reads its limits although the peer has a strict umask', async () => {
    await server.run(`
      sed -i 's/^Delegate=yes/&\\nUMask=0077/' /etc/systemd/system/${unit}
      systemctl daemon-reload
      systemctl restart ${unit}`);

    expect(await retried(() => apps.shell('limited', 'cat /sys/fs/cgroup/memory.max'))).toBe(`${64 * 2 ** 20}\n`);
  });

  test('--uninstall leaves no process, and the data for a later installation', async () => {
    expect((await server.outcomeOf('selfman service --uninstall --data /srv/other')).errors).toContain('no unit');
    await server.run('selfman service --uninstall');

    // The settings of the machine stay.
    const files = "find /etc/systemd /sys/fs/cgroup -name 'selfman*' -not -name selfman-.service.d";
    expect(await server.run(`${files}; pgrep -x 'node|httpd|postgres' || true`)).toBe('');
    expect((await server.outcomeOf('selfman service --uninstall')).errors).toContain('Nothing was removed');

    await server.run('selfman service --install');
    await apps.expectAllServe();
  });
});
