import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { retried } from '../fixtures/guest/guest.ts';
import { guestForTests, guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { run } from '../fixtures/peers/processes.ts';
import { indexSecurity } from '../fixtures/testBed/securityUpdates.ts';

/** Builds two versions of a package. The second one is in a repository, and brings a kernel that will never boot. */
async function sharePackages(folder: string): Promise<void> {
  const script = `
    build() {
      printf 'Package: patch\\nVersion: %s\\nArchitecture: all\\nMaintainer: test\\nDescription: test\\n' $1 > files/DEBIAN/control
      dpkg-deb --build files $2
    }
    mkdir -p files/DEBIAN files/boot
    build 1 first.deb
    printf '#!/bin/sh\\ntouch /boot/vmlinuz-$(uname -r | sed "s/^[0-9]*/99/")' > files/DEBIAN/postinst
    chmod +x files/DEBIAN/postinst
    build 2 updates`;

  mkdirSync(join(folder, 'updates'));
  await run('sh', ['-ec', script], undefined, folder);
  await indexSecurity(join(folder, 'updates'));
}

const { server, apps } = guestForTests(sharePackages);
const bootId = () => server.run('cat /proc/sys/kernel/random/boot_id');

test('a single machine reboots with a mounted volume, only with the permission, and only once', {
  timeout: guestMsMax,
}, async () => {
  await server.run(
    "dpkg --install /mnt/first.deb; echo 'deb [trusted=yes] file:/mnt/updates ./' > /etc/apt/sources.list; rm -f /etc/apt/sources.list.d/*",
  );
  await apps.write();
  await apps.shell('pulled', 'printf kept > /data/unsynced');
  expect(await server.run('cat /proc/[0-9]*/mounts 2> /dev/null || true')).toMatch(/^\/dev\/loop\S+ \S+ ext4 rw/m);

  const before = await bootId();
  expect((await server.outcomeOf('selfman machine update')).errors).toContain('fewer than three machines');

  await server.run('systemd-run --setenv=SELFMAN_DATA selfman machine update --allow-downtime');
  const list = await retried(async () => {
    const { maintenance } = JSON.parse(await server.run('selfman machine list --json'));
    expect(maintenance.request.leftovers[0]).toMatch(/also after its reboot, Linux 99\S+ is installed/);
    return server.run('selfman status');
  }, guestMsMax / 2);

  expect(list).toContain('is not up to date: also after its reboot');
  expect(await bootId()).not.toBe(before);
  expect(server.console.match(/reboot: Restarting system/g)).toHaveLength(1);

  await apps.expectAllServe();
  expect(await apps.shell('pulled', 'cat /data/unsynced')).toBe('kept');

  // Both the volumes and the disk of the machine were unmounted.
  const mounts = await server.run('dmesg | grep EXT4');
  expect(mounts).toMatch(/loop\d+\): mounted .* ordered data/);
  expect(mounts).not.toContain('recovery');
});
