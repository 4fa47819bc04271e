// Runs a command in a network namespace without a way out: node scripts/offline.mjs COMMAND [ARGUMENT ...]
import { spawnSync } from 'node:child_process';

// WebRTC stacks ignore loopback, and browsers use only the interface of the default route. That route leads nowhere.
const setUp = [
  'ip link set lo up',
  'ip link add lan0 type veth peer name lan1',
  'ip address add 203.0.113.1/24 dev lan0',
  'ip link set lan0 up',
  'ip link set lan1 up',
  'ip route add default dev lan0',
].join(' && ');

const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user'];
const words = ['--net', ...asRoot, 'sh', '-c', `${setUp} && exec "$@"`, 'sh', ...process.argv.slice(2)];
const { status, error } = spawnSync('setpriv', ['--pdeathsig', 'KILL', 'unshare', ...words], {
  stdio: 'inherit',
  env: { ...process.env, SELFMAN_OFFLINE: '1' },
});
if (error !== undefined) console.error(`This needs Linux with unshare (package util-linux): ${error.message}`);
process.exit(status ?? 1);
