// Starts three peers, or three members of etcd, ZooKeeper or Galera, or a Redis Cluster, each a process of its own, on one file system.
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { GaleraClient } from '../store/galeraClient.mjs';
import { ZookeeperClient } from '../store/zookeeperClient.mjs';

const thisCheckout = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Starts each peer with these further command-line arguments. `checkout` is the path of the built checkout whose
 * program they run.
 */
export async function startPeers(folder, basePort = 7610, further = [], checkout = thisCheckout) {
  const program = join(checkout, 'dist/cli/main.js');
  const nodeFlags = await nodeFlagsOf(checkout);
  const at = (offset) => `127.0.0.1:${basePort + offset}`;
  const processes = [];
  for (let i = 0; i < 3; i++) {
    const name = 'abc'[i];
    const words = ['start', '--name', name, '--data', join(folder, name), '--listen', at(i)];
    words.push('--redis', at(10 + i), '--http', at(20 + i), ...further);
    if (i > 0) words.push('--join', at(0));
    processes.push(spawnBound(process.execPath, [...nodeFlags, program, ...words], ['ignore', 'ignore', 'inherit']));
    if (i === 0) await untilReachable(at(10));
  }
  await Promise.all([11, 12].map((offset) => untilReachable(at(offset))));
  await untilWhole(`http://${at(20)}/status`);
  return new Peers('selfman', [10, 11, 12].map(at), processes, at(20));
}

/** Starts a system of one peer. */
export async function startOnePeer(folder, basePort) {
  const program = join(thisCheckout, 'dist/cli/main.js');
  const nodeFlags = await nodeFlagsOf(thisCheckout);
  const [listen, redis, http] = [0, 10, 20].map((offset) => `127.0.0.1:${basePort + offset}`);
  const words = ['start', '--name', 'a', '--data', join(folder, 'a'), '--listen', listen];
  words.push('--redis', redis, '--http', http);

  const peer = spawnBound(process.execPath, [...nodeFlags, program, ...words], ['ignore', 'ignore', 'inherit']);
  await Promise.all([redis, http].map(untilReachable));

  return new Peers('selfman', [redis], [peer], http);
}

/**
 * Starts three peers with TLS. Clients log in with the addresses, which also name the file with the system's
 * certificate.
 */
export async function startSecuredPeers(folder, basePort = 7770) {
  const program = join(thisCheckout, 'dist/cli/main.js');
  const selfman = (...words) => execFileSync(process.execPath, [program, ...words], { encoding: 'utf8' });
  const nodeFlags = await nodeFlagsOf(thisCheckout);
  const at = (offset) => `127.0.0.1:${basePort + offset}`;
  const [keyFile, caFile] = ['key.pem', 'ca.pem'].map((name) => join(folder, name));
  writeFileSync(keyFile, selfman('ca', '--new'), { mode: 0o600 });
  const processes = [];
  for (let i = 0; i < 3; i++) {
    const name = 'abc'[i];
    const words = ['start', '--name', name, '--data', join(folder, name), '--ca', keyFile, '--listen', at(i)];
    words.push('--redis', at(10 + i), '--http', at(20 + i), ...(i === 0 ? ['--new'] : ['--join', at(0)]));
    processes.push(spawnBound(process.execPath, [...nodeFlags, program, ...words], ['ignore', 'ignore', 'inherit']));
    // The first peer leads, as without TLS: commands at the others take an extra hop.
    if (i === 0) await untilReachable(at(10));
  }
  await Promise.all([11, 12, 20].map((offset) => untilReachable(at(offset))));
  selfman('status', '--wait', '--data', folder);
  const [, password] = /bench:([^@]+)@/.exec(selfman('user', 'add', 'bench', '--role', 'write', '--data', folder));
  writeFileSync(caFile, selfman('ca', '--data', folder));
  const addresses = [10, 11, 12].map((offset) => `rediss://bench:${password}@${at(offset)}${caFile}`);
  return new Peers('selfman', addresses, processes, at(20));
}

/** The flags of Node that a build starts its peers with. Older versions have them in other files. */
async function nodeFlagsOf(checkout) {
  const paths = ['core/nodeFlags.js', 'nodeFlags.js', 'nodeWords.js'].map((file) => join(checkout, 'dist/cli', file));
  const { nodeFlags, nodeWords } = await import(paths.find(existsSync));
  return nodeFlags ?? nodeWords;
}

export async function startEtcd(folder, basePort = 7650) {
  const at = (offset) => `127.0.0.1:${basePort + offset}`;
  const names = ['a', 'b', 'c'];
  const all = names.map((name, i) => `${name}=http://${at(10 + i)}`).join(',');
  const processes = names.map((name, i) => {
    const words = ['--name', name, '--data-dir', join(folder, name), '--initial-cluster', all, '--log-level', 'error'];
    words.push('--listen-client-urls', `http://${at(i)}`, '--advertise-client-urls', `http://${at(i)}`);
    words.push('--listen-peer-urls', `http://${at(10 + i)}`, '--initial-advertise-peer-urls', `http://${at(10 + i)}`);
    return spawnBound('env', [`ETCD_UNSUPPORTED_ARCH=${process.arch}`, 'etcd', ...words]);
  });
  await Promise.all([0, 1, 2].map((i) => untilReachable(at(i))));
  await new Promise((resolve) => setTimeout(resolve, 2_000));
  return new Cluster('etcd', [0, 1, 2].map(at), processes);
}

/** Three masters with a replica each, which sync every write before they answer. */
export async function startRedis(folder, basePort = 7710) {
  const at = (offset) => `127.0.0.1:${basePort + offset}`;
  const all = [0, 1, 2, 3, 4, 5];
  const processes = all.map((i) => {
    const own = join(folder, String(i));
    mkdirSync(own);
    const words = ['--port', String(basePort + i), '--dir', own, '--cluster-enabled', 'yes', '--save', ''];
    words.push('--appendonly', 'yes', '--appendfsync', 'always', '--daemonize', 'no', '--loglevel', 'warning');
    return spawnBound('redis-server', words);
  });
  await Promise.all(all.map((i) => untilReachable(at(i))));
  const words = ['--cluster', 'create', ...all.map(at), '--cluster-replicas', '1', '--cluster-yes'];
  execFileSync('redis-cli', words, { stdio: 'ignore' });
  await new Promise((resolve) => setTimeout(resolve, 3_000));
  return new Cluster('redis', [0, 1, 2].map(at), processes);
}

export const startOneValkey = (folder) => startOneRedis(folder, 7721, 'valkey-server');

/** One server without a replica, which syncs every write before it answers. */
export async function startOneRedis(folder, port = 7720, program = 'redis-server', further = []) {
  const words = [
    '--port',
    String(port),
    '--dir',
    folder,
    '--save',
    '',
    '--appendonly',
    'yes',
    '--appendfsync',
    'always',
  ];
  const server = spawnBound(program, [...words, '--bind', '127.0.0.1', '--loglevel', 'warning', ...further]);
  await untilReachable(`127.0.0.1:${port}`);
  return new Cluster('one redis', [`127.0.0.1:${port}`], [server]);
}

/** Starts Valkey with a replica. Both sync each write. */
export async function startReplicatedValkey(folder, port = 7724) {
  const start = (name, at, further) => {
    mkdirSync(join(folder, name));
    return startOneRedis(join(folder, name), at, 'valkey-server', further);
  };

  const primary = await start('valkey', port, ['--repl-diskless-sync-delay', '0']);
  const replica = await start('valkey-replica', port + 1, ['--replicaof', '127.0.0.1', String(port)]);
  return new Cluster('valkey with a replica', primary.addresses, [...primary.processes, ...replica.processes]);
}

/** Every write is forced to the log before it is acknowledged: ZooKeeper's default. */
export async function startZookeeper(folder, basePort = 7840) {
  const at = (offset) => `127.0.0.1:${basePort + offset}`;
  const all = [0, 1, 2];
  const members = all.map((i) => `server.${i + 1}=${at(10 + i)}:${basePort + 20 + i}`);
  const processes = all.map((i) => {
    const own = join(folder, String(i + 1));
    mkdirSync(own);
    writeFileSync(join(own, 'myid'), String(i + 1));
    // Members tolerate a minute of silence: otherwise a long stall of the shared disk would end all sessions.
    const lines = ['tickTime=2000', 'initLimit=30', 'syncLimit=30', 'admin.enableServer=false', `dataDir=${own}`];
    lines.push('clientPortAddress=127.0.0.1', `clientPort=${basePort + i}`, ...members);
    writeFileSync(join(own, 'zoo.cfg'), `${lines.join('\n')}\n`);
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
    return spawnBound('java', ['-Xmx1000m', '-cp', '/usr/share/java/zookeeper.jar', main, join(own, 'zoo.cfg')]);
  });
  await Promise.all(all.map((i) => untilServing(ZookeeperClient, at(i))));
  return new Cluster('zookeeper', all.map(at), processes);
}

/**
 * Starts MariaDB with Galera: the first member bootstraps the cluster, and each of the others copies its files from a
 * running one.
 */
export async function startGalera(folder, basePort = 7870) {
  const at = (offset) => `127.0.0.1:${basePort + offset}`;
  const processes = [];
  for (const i of [0, 1, 2]) {
    const own = join(folder, String(i));
    mkdirSync(own);
    // If root starts this, the rsync that receives the files writes them as the user `nobody`.
    chmodSync(own, 0o777);
    if (i === 0) createTable(folder, own);
    const words = [
      ...['--no-defaults', `--user=${userInfo().username}`, `--datadir=${own}`, '--socket=socket'],
      ...['--bind-address=127.0.0.1', `--port=${basePort + i}`, '--innodb-flush-log-at-trx-commit=1'],
      ...['--binlog-format=row', '--innodb-autoinc-lock-mode=2', '--transaction-isolation=read-committed'],
      ...['--wsrep-on=on', '--wsrep-provider=/usr/lib/galera/libgalera_smm.so', '--wsrep-slave-threads=4'],
      // Reads wait until the member has caught up with the cluster.
      '--wsrep-sync-wait=1',
      ...[`--wsrep-cluster-address=gcomm://${i === 0 ? '' : at(10)}`, `--wsrep-node-address=${at(i)}`],
      `--wsrep-provider-options=gmcast.listen_addr=tcp://${at(10 + i)};ist.recv_addr=${at(23 + i)}`,
      ...['--wsrep-sst-method=rsync', `--wsrep-sst-receive-address=${at(20 + i)}`],
    ];
    processes.push(spawnBound('/usr/sbin/mariadbd', words));
    await untilServing(GaleraClient, at(i));
  }
  return new Cluster('galera', [0, 1, 2].map(at), processes);
}

/** Creates the files of a member that has one table and lets root in without a password. */
function createTable(folder, data) {
  const file = join(folder, 'table.sql');
  const columns = 'k varbinary(255) primary key, v varbinary(1024)';
  writeFileSync(file, `create database bench;\ncreate table bench.kv (${columns}) engine = innodb;\n`);
  const words = ['--no-defaults', `--user=${userInfo().username}`, `--datadir=${data}`, `--extra-file=${file}`];
  execFileSync('mariadb-install-db', [...words, '--auth-root-authentication-method=normal'], { stdio: 'ignore' });
}

/** Spawns a process that exits with this one, however this one exits. */
export function spawnBound(program, words, stdio = 'ignore') {
  return spawn('setpriv', ['--pdeathsig', 'TERM', program, ...words], { stdio });
}

class Cluster {
  constructor(store, addresses, processes) {
    this.store = store;
    this.addresses = addresses;
    this.processes = processes;
  }

  /** Seconds of CPU that all its processes have used so far. */
  cpuSeconds() {
    let ticks = 0;
    for (const { pid } of this.processes) {
      const parts = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
      ticks += Number(parts[11]) + Number(parts[12]);
    }
    return ticks / 100;
  }

  /** The resident memory of each of its processes. */
  residentBytes() {
    return this.processes.map(({ pid }) => {
      const [, kib] = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
      return Number(kib) * 1_024;
    });
  }

  async stop() {
    for (const one of this.processes) one.kill('SIGTERM');
    await Promise.all(this.processes.map((one) => new Promise((resolve) => one.once('exit', resolve))));
  }
}

/** Adds the HTTP requests that only Selfman peers support. */
class Peers extends Cluster {
  #http;

  constructor(store, addresses, processes, http) {
    super(store, addresses, processes);
    this.#http = http;
  }

  /** Where Redis clients reach the peer that leads the first cell. */
  async leaderAddress() {
    const deadlineMs = performance.now() + 30_000;
    while (performance.now() < deadlineMs) {
      const { cells, peers } = await this.status();
      const leader = peers.find(({ name }) => name === cells[0]?.leader);
      if (leader !== undefined) return leader.redis;

      await new Promise((resolve) => setTimeout(resolve, 100));
    }

    throw new Error('the first cell has no leader');
  }

  /** Stops the loops from splitting cells and moving their leaders. */
  async holdLoops() {
    const response = await fetch(`http://${this.#http}/hold`, { method: 'POST' });
    if (!response.ok) throw new Error(`the loops are not held: ${await response.text()}`);
  }

  /** Splits a cell at this key, and waits until the new cell has a leader. */
  async split(key) {
    const response = await fetch(`http://${this.#http}/split?key=${encodeURIComponent(key)}`, { method: 'POST' });
    if (!response.ok) throw new Error(`no split at ${key}: ${await response.text()}`);
    for (;;) {
      const { cells } = await this.status();
      if (cells.length > 1 && cells.every(({ leader }) => leader !== '')) return;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** Sets the replication factor of a prefix, and waits until it is reached. */
  async setDegree(prefix, replicas) {
    const url = `http://${this.#http}/replicas?prefix=${encodeURIComponent(prefix)}&n=${replicas}`;
    const response = await fetch(url, { method: 'POST' });
    if (!response.ok) throw new Error(`no ${replicas} copies of ${prefix}: ${await response.text()}`);
    for (;;) {
      const cell = (await this.status()).cells.find(({ from }) => from === prefix);
      if (cell?.members.length === replicas && cell.leader !== '' && cell.repairs.length === 0) return;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** Returns the first peer's view of the system. */
  async status() {
    return (await fetch(`http://${this.#http}/status`)).json();
  }

  /** Requests a change by its path, and retries while the response says that it is not done yet. */
  async ask(path) {
    for (let tries = 0; ; tries++) {
      const response = await fetch(`http://${this.#http}${path}`, { method: 'POST' });
      if (response.ok) return;
      if (tries === 20) throw new Error(`${path}: ${await response.text()}`);
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  /** The changes of all keys of a prefix, as server-sent events: a stream of bytes. */
  async watch(prefix, signal) {
    return (await fetch(`http://${this.#http}/watch?prefix=${encodeURIComponent(prefix)}`, { signal })).body;
  }
}

export async function untilReachable(address) {
  const [host, port] = address.split(':');
  for (let tries = 0; tries < 300; tries++) {
    const isOpen = await new Promise((resolve) => {
      const socket = connect({ host, port: Number(port) });
      socket.once('connect', () => {
        resolve(true);
        socket.destroy();
      });
      socket.once('error', () => resolve(false));
    });
    if (isOpen) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`nothing listens at ${address} after 30 seconds`);
}

async function untilServing(Client, address) {
  for (let tries = 0; tries < 300; tries++) {
    const line = new Client(address);
    const isServing = await line.ready.then(() => line.get('any')).catch(() => false);
    line.close();
    if (isServing) return;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  throw new Error(`nobody serves at ${address} after a minute`);
}

async function untilWhole(url) {
  for (let tries = 0; tries < 100; tries++) {
    const report = await fetch(url)
      .then((response) => response.json())
      .catch(() => undefined);
    if (report?.cells?.[0]?.survivesFailuresNow >= 1) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`${url}: the cell does not come to survive a failure`);
}
