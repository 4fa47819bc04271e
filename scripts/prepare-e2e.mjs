// The end-to-end tests drive real programs: makes sure that they are installed, and never skips.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const needed = [
  { program: 'redis-cli', debian: 'redis-tools' },
  { program: 'redis-benchmark', debian: 'redis-tools' },
  { program: 'redis-server', debian: 'redis-server' },
  { program: 'etcd', debian: 'etcd-server' },
  { program: 'etcdctl', debian: 'etcd-client' },
  { program: 'bzip2', debian: 'bzip2' },
  { program: 'jq', debian: 'jq' },
  { program: 'lua5.1', debian: 'lua5.1' },
  { program: 'curl', debian: 'curl' },
  { program: 'chromium', debian: 'chromium' },
  { program: 'ffmpeg', debian: 'ffmpeg' },
  { program: 'nft', debian: 'nftables' },
  { program: 'git', debian: 'git' },
  { program: 'ip', debian: 'iproute2' },
  { program: 'faketime', debian: 'faketime' },
  { program: 'bwrap', debian: 'bubblewrap' },
  { program: 'pebble', debian: 'pebble' },
  { program: 'systemd-analyze', debian: 'systemd' },
  { program: 'promtool', debian: 'prometheus' },
  { program: 'prometheus-alertmanager', debian: 'prometheus-alertmanager' },
  { program: 'restic', debian: 'restic' },
  { program: 'skopeo', debian: 'skopeo' },
  { program: 'umoci', debian: 'umoci' },
  { program: 'buildah', debian: 'buildah' },
  { program: 'runc', debian: 'runc' },
  { program: 'slirp4netns', debian: 'slirp4netns' },
  { program: 'catatonit', debian: 'catatonit' },
  { program: 'docker-registry', debian: 'docker-registry' },
  { program: 'mosquitto_sub', debian: 'mosquitto-clients' },
  { program: 'ssh', debian: 'openssh-client' },
  { program: 'htpasswd', debian: 'apache2-utils' },
  { program: 'mmdebstrap', debian: 'mmdebstrap' },
  { file: '/var/lib/dpkg/info/busybox-static.list', debian: 'busybox-static' },
  { program: 'zsh', debian: 'zsh' },
  { program: 'tmux', debian: 'tmux' },
  { program: 'fish', debian: 'fish' },
  { program: 'openssl', debian: 'openssl' },
  { file: '/usr/lib/postgresql/*/bin/initdb', debian: 'postgresql' },
  { file: '/usr/bin/python3', debian: 'python3' },
  { file: '/usr/lib/python3/dist-packages/redis', debian: 'python3-redis' },
  { file: '/usr/lib/python3/dist-packages/psycopg2', debian: 'python3-psycopg2' },
  { file: '/usr/lib/python3/dist-packages/django', debian: 'python3-django' },
  { file: '/usr/bin/gunicorn', debian: 'gunicorn' },
];

/** With `--torment`: the job queues, the languages, the firewall of the chaos runs, a backup folder that can hang, the buildah of Debian 13, a mirror of Debian, Git LFS, and a DNS server. */
const neededForTorments = [
  'ruby-sidekiq',
  'python3-celery',
  'mosquitto',
  'python3-venv',
  'ruby-bundler',
  'golang-go',
  'composer',
  'r-base-core',
  'maven',
  'default-jdk-headless',
  'libsurefire-java',
  'libmaven-compiler-plugin-java',
  'libmaven-jar-plugin-java',
  'libmaven-resources-plugin-java',
  'iptables',
  'bindfs',
  'patchelf',
  'dpkg-dev',
  'gpg',
  'gpg-agent',
  'git-lfs',
  'knot',
  'knot-dnsutils',
];
if (process.argv.includes('--torment'))
  needed.push(...neededForTorments.map((debian) => ({ file: `/var/lib/dpkg/info/${debian}[.:]*list`, debian })));

function isInstalled({ program, file }) {
  const check = file === undefined ? `command -v ${program}` : `ls -d ${file}`;
  return spawnSync('sh', ['-c', check], { stdio: 'ignore' }).status === 0;
}

const missing = [...new Set(needed.filter((one) => !isInstalled(one)).map(({ debian }) => debian))];
if (missing.length > 0) {
  const command = `apt-get update && apt-get install -y --no-install-recommends ${missing.join(' ')}`;
  if (!existsSync('/etc/debian_version') || process.getuid?.() !== 0) {
    console.error(
      `The end-to-end tests need ${missing.join(' and ')}. Install them and try again, on Debian as root with:\n  ${command}`,
    );
    process.exit(1);
  }
  console.log(`Installing ${missing.join(' and ')} ...`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const outcome = spawnSync('sh', ['-c', command], { stdio: ['ignore', 'ignore', 'inherit'], env });
  if (outcome.status !== 0) {
    console.error(`Installing failed. Run this yourself, mend what it says, and try again:\n  ${command}`);
    process.exit(1);
  }
}

// These libraries have a package of their own, so that `npm test` does not install them.
const libraries = join(import.meta.dirname, '../test/redis/libraries');
const lock = readFileSync(join(libraries, 'package-lock.json'), 'utf8');
const installedLock = join(libraries, 'node_modules/.installed-lock');
if (!existsSync(installedLock) || readFileSync(installedLock, 'utf8') !== lock) {
  console.log('Installing the Redis libraries ...');
  const words = ['ci', '--ignore-scripts', '--no-audit', '--no-fund'];
  if (spawnSync('npm', words, { cwd: libraries, stdio: ['ignore', 'ignore', 'inherit'] }).status !== 0) {
    console.error(`Installing failed. Run this in ${libraries}, and try again:\n  npm ${words.join(' ')}`);
    process.exit(1);
  }
  writeFileSync(installedLock, lock);
}
