import { spawnSync } from 'node:child_process';

/** The programs and files that each rival needs, each with the Debian package that provides it. */
const packagesOf = {
  etcd: { etcd: 'etcd-server' },
  redis: { 'redis-server': 'redis-server', 'redis-cli': 'redis-tools' },
  zookeeper: { java: 'default-jre-headless', '/usr/share/java/zookeeper.jar': 'zookeeper' },
  galera: { '/usr/sbin/mariadbd': 'mariadb-server', '/usr/lib/galera/libgalera_smm.so': 'galera-4', rsync: 'rsync' },
  mariadb: { '/usr/sbin/mariadbd': 'mariadb-server', sysbench: 'sysbench' },
  fio: { fio: 'fio' },
  nginx: { nginx: 'nginx-light', wrk: 'wrk', openssl: 'openssl' },
  valkey: { 'redis-benchmark': 'redis-tools' },
  sidekiq: { sidekiq: 'ruby-sidekiq' },
  wrk: { wrk: 'wrk' },
};

/** Programs from conda-forge, where the package has the name of the program. */
const condaProgramOf = { caddy: 'caddy', valkey: 'valkey-server' };

const isThere = (what) => spawnSync('sh', ['-c', `command -v ${what} || test -e ${what}`]).status === 0;

/** Exits with a message if something is not installed. This happens before the first measurement, not between two. */
export function requirePackages(rivals) {
  const all = [...new Set(rivals)];
  const needed = all.flatMap((rival) => Object.entries(packagesOf[rival] ?? {}));
  const debian = needed.filter(([what]) => !isThere(what)).map(([, name]) => name);
  const conda = all.flatMap((rival) => condaProgramOf[rival] ?? []).filter((program) => !isThere(program));
  if (debian.length + conda.length === 0) return;
  console.error(`This measures beside ${all.join(' and ')}. Install what is missing and try again:`);
  if (debian.length > 0)
    console.error(`  apt-get update && apt-get install -y --no-install-recommends ${debian.join(' ')}`);
  if (conda.length > 0)
    console.error(`  micromamba create -y -p DIR -c conda-forge ${conda.join(' ')} && export PATH=$PATH:DIR/bin`);
  process.exit(2);
}
