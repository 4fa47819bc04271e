import { spawnSync } from 'node:child_process';

/** The programs and files that each store needs, each with the Debian package that provides it. */
const packagesOf = {
  etcd: { etcd: 'etcd-server' },
  redis: { 'redis-server': 'redis-server', 'redis-cli': 'redis-tools' },
  zookeeper: { java: 'default-jre-headless', '/usr/share/java/zookeeper.jar': 'zookeeper' },
  galera: { '/usr/sbin/mariadbd': 'mariadb-server', '/usr/lib/galera/libgalera_smm.so': 'galera-4', rsync: 'rsync' },
};

const isThere = (what) => spawnSync('sh', ['-c', `command -v ${what} || test -e ${what}`]).status === 0;

/** Exits with a message if something is not installed. This happens before the first measurement, not between two. */
export function requirePackages(stores) {
  const all = [...new Set(stores)];
  const needed = all.flatMap((store) => Object.entries(packagesOf[store]));
  const missing = needed.filter(([what]) => !isThere(what)).map(([, debian]) => debian);
  if (missing.length === 0) return;
  const command = `apt-get update && apt-get install -y --no-install-recommends ${missing.join(' ')}`;
  console.error(
    `This measures beside ${all.join(' and ')}, and these Debian packages are missing: ${missing.join(', ')}. ` +
      `Install them as root and try again:\n  ${command}`,
  );
  process.exit(2);
}
