import { execFile, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { builtCommit } from '../../test/fixtures/builtCommit.ts';
import { requirePackages } from '../shared/packages.mjs';
import { DeployedApps, goal, pause } from './deployedApps.mjs';

const released = '36fe1ad8';

const connections = 32;
const seconds = 3;
const rounds = 5;
const host = 'shop.localhost';
const text = `${'answer '.repeat(47)}#`;
const code = `require('http').createServer((request, response) => response.end('${text}')).listen(process.env.PORT, '127.0.0.1');`;
const ports = { server: 7_880, caddy: 7_881, caddyTls: 7_882, nginx: 7_883, nginxTls: 7_884 };
const forwarded = ['Host $host', 'X-Forwarded-For $remote_addr', 'X-Forwarded-Proto $scheme', 'Connection ""'];

/** The files of the application, the rivals and wrk, by name. Paths in them are relative to their folder. */
const files = {
  'server.js': code,
  'selfman.yaml': `name: shop\nservices:\n  web:\n    command: node server.js\n    instances: 1\n    domains: [${host}]\n`,
  'loopback.lua': `function wrk.resolve(host, service) wrk.addrs = wrk.lookup("127.0.0.1", service) end\n`,
  Caddyfile: `{
    admin off
    auto_https off
    default_bind 127.0.0.1
  }
  http://${host}:${ports.caddy} {
    reverse_proxy 127.0.0.1:${ports.server}
  }
  https://${host}:${ports.caddyTls} {
    tls cert.pem key.pem
    reverse_proxy 127.0.0.1:${ports.server}
  }`,
  'nginx.conf': `daemon off; master_process off; pid nginx.pid; events {}
  http {
    access_log off; keepalive_requests 1000000; ssl_certificate cert.pem; ssl_certificate_key key.pem;
    upstream app { server 127.0.0.1:${ports.server}; keepalive ${connections}; }
    server {
      listen 127.0.0.1:${ports.nginx}; listen 127.0.0.1:${ports.nginxTls} ssl;
      location / { proxy_pass http://app; proxy_http_version 1.1; ${forwarded.map((one) => `proxy_set_header ${one};`).join(' ')} }
    }
  }`,
};

/** Returns the number of responses. Throws if a request failed. */
async function load(folder, url) {
  const words = ['-t1', `-c${connections}`, `-d${seconds}s`, '-s', 'loopback.lua', url];
  const { stdout } = await promisify(execFile)('wrk', words, { cwd: folder });
  if (/Non-2xx|Socket errors/.test(stdout)) throw new Error(`requests to ${url} failed:\n${stdout}`);
  return Number(/(\d+) requests in/.exec(stdout)[1]);
}

function cpuUsOf(pid) {
  // The name of a program may have spaces.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10_000;
}

/** The process of a peer that proxies requests. */
function runnerOf(peer) {
  return Number(execFileSync('pgrep', ['-P', String(peer.process.pid), '-f', 'runner/main.js'], { encoding: 'utf8' }));
}

/** Starts the server alone, and Caddy and nginx in front of it. They exit with this process. */
function startRivals(folder) {
  const env = { ...process.env, PORT: String(ports.server), XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder };
  const start = (...words) =>
    spawn('setpriv', ['--pdeathsig', 'TERM', ...words], { cwd: folder, env, stdio: 'ignore' });
  return {
    server: start(process.execPath, 'server.js'),
    caddy: start('caddy', 'run', '--config', 'Caddyfile'),
    nginx: start('nginx', '-p', folder, '-e', 'stderr', '-c', join(folder, 'nginx.conf')),
  };
}

const median = (all) => [...all].sort((a, b) => a - b)[Math.floor(all.length / 2)];

/** Loads the proxies in turn, after one round that warms them up. Returns medians, with ours first. */
async function compare(folder, proxies) {
  const results = proxies.map(() => []);
  for (let round = -1; round < rounds; round++) {
    for (const [at, { url, pid }] of proxies.entries()) {
      const beforeUs = cpuUsOf(pid);
      const responses = await load(folder, url);
      if (round >= 0) results[at].push({ rate: responses / seconds, cpuUs: (cpuUsOf(pid) - beforeUs) / responses });
    }
  }
  return results.map((all) => ({
    rate: median(all.map(({ rate }) => rate)),
    cpuUs: median(all.map(({ cpuUs }) => cpuUs)),
    ratio: median(all.map(({ rate }, round) => results[0][round].rate / rate)),
  }));
}

function writeFiles(folder) {
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);

  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'key.pem'];
  const subject = ['-subj', `/CN=${host}`, '-addext', `subjectAltName=DNS:${host}`];
  const words = ['req', '-x509', '-days', '2', ...key, ...subject, '-out', 'cert.pem'];
  execFileSync('openssl', words, { cwd: folder, stdio: 'ignore' });
}

/** Returns the port and the process of the ingress. */
async function deploy(apps, folder) {
  await apps.start(1);
  await apps.deployFolder(folder);

  const [peer] = apps.system.peers;
  const own = ['--cert', 'cert.pem', '--key', 'key.pem', '--data', peer.data];
  execFileSync(process.execPath, [apps.program, 'certificate', 'set', host, ...own], { cwd: folder });

  return { port: Number((await apps.ingress()).split(':')[1]), pid: runnerOf(peer) };
}

export const experiment = {
  title: 'The ingress beside Caddy and nginx',
  async run() {
    requirePackages(['caddy', 'nginx']);
    const folder = mkdtempSync(join(tmpdir(), 'selfman-bench-'));
    writeFiles(folder);

    const systems = [new DeployedApps(), new DeployedApps()];
    systems[1].system.checkout = builtCommit(released);
    const ours = [];
    for (const apps of systems) ours.push(await deploy(apps, folder));

    const rivals = startRivals(folder);
    await pause(3_000);

    const [rows, goals] = [[], []];
    for (const [scheme, suffix, least] of [
      ['http', '', 1.2],
      ['https', 'Tls', 1],
    ]) {
      const others = ['caddy', 'nginx'].map((name) => ({ port: ports[name + suffix], pid: rivals[name].pid }));
      const proxies = [...ours, ...others].map(({ port, pid }) => ({ url: `${scheme}://${host}:${port}/`, pid }));
      const results = await compare(folder, proxies);
      const names = ['selfman', released, 'Caddy', 'nginx'];
      rows.push(...results.map(({ rate, cpuUs, ratio }, at) => [scheme, names[at], rate, cpuUs, ratio]));
      goals.push(goal(`${scheme}: of ${released}`, results[1].ratio, '≥ 1', results[1].ratio >= 1));
      goals.push(goal(`${scheme}: of Caddy`, results[2].ratio, `≥ ${least}`, results[2].ratio >= least));
    }
    for (const child of Object.values(rivals)) child.kill();
    for (const apps of systems) await apps.stop();
    rmSync(folder, { recursive: true });
    return {
      method: `wrk keeps one request for ${text.length} bytes in flight on each of ${connections} HTTP/1.1 connections. Behind each proxy is one Node server on the same machine. The proxies take turns of ${seconds} s; medians of ${rounds} rounds. Only Selfman writes an access log. CPU time is that of the proxy alone.`,
      columns: ['scheme', 'proxy', 'requests/s', 'CPU µs a request', 'ours / this'],
      rows,
      goals,
    };
  },
};
