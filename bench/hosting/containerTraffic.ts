import { goal } from './deployedApps.mjs';
import { inPairs } from './wholeApps/pairs.ts';
import type { Services, Stack } from './wholeApps/stack.ts';
import { System, versions, withPlainHost } from './wholeApps/system.ts';

const app = 'traffic';
const seconds = 2;
const idle = ['tail', '-f', '/dev/null'];

const services: Services = {
  db: { image: 'postgres:15', environment: { POSTGRES_PASSWORD: 'secret' }, volumes: ['/var/lib/postgresql/data'] },
  server: { image: 'traffic' },
  client: { image: 'traffic', entrypoint: idle },
  sql: { image: 'postgres:15', entrypoint: idle, depends_on: ['db'] },
};

/** By default pgbench uses TLS if the server offers it. The gate does, and the image does not. */
function selectOne(tls: 'prefer' | 'disable') {
  const options = `--no-vacuum --file=- --client=8 --time=${seconds}`;
  const line = `echo 'select 1' | pgbench ${options} 'postgres://postgres:secret@db?sslmode=${tls}'`;

  return {
    name: `\`select 1\` a second, \`sslmode=${tls}\``,
    service: 'sql',
    line,
    figure: /^tps = (\S+)/m,
    ratioMin: 0.6,
  };
}

/** `figure` finds the result in the output. */
const loads = [
  {
    name: 'Mbit/s',
    service: 'client',
    line: `iperf3 --client server --format m --time ${seconds}`,
    figure: /(\S+) Mbits\/sec +receiver/,
    ratioMin: 0.8,
  },
  {
    name: 'requests/s',
    service: 'client',
    line: `wrk -t1 -c8 -d${seconds}s http://server:80/`,
    figure: /Requests\/sec: +(\S+)/,
  },
  {
    name: 'new connections/s',
    service: 'client',
    line: `wrk -t1 -c8 -d${seconds}s -H 'Connection: close' http://server:80/`,
    figure: /Requests\/sec: +(\S+)/,
    ratioMin: 0.8,
  },
  selectOne('disable'),
  selectOne('prefer'),
];

async function measure(stack: Stack, { service, line, figure }: (typeof loads)[number]): Promise<number> {
  const output = await stack.exec(app, service, line);
  if (/Non-2xx|Socket errors/.test(output)) throw new Error(`requests have failed:\n${output}`);

  return Number(figure.exec(output)![1]);
}

export const experiment = {
  title: 'Traffic between the containers of one machine',
  parts: [],

  async run({ isSmall }: { readonly isSmall: boolean }) {
    const rounds = isSmall ? 3 : 5;
    const rows: (string | number)[][] = [];
    const goals: unknown[] = [];

    await withPlainHost(async (bridge) => {
      await bridge.deploy(app, services);

      for (const version of isSmall ? [versions[0]] : versions)
        await System.with(version, 1, async (system) => {
          await system.deploy(app, services);

          for (const load of loads) {
            const { name, ratioMin } = load;
            const measureOn = (stack: Stack) => () => measure(stack, load);
            const { baseline, own, ratio } = await inPairs(rounds, measureOn(bridge), measureOn(system));

            rows.push([version, name, Math.round(baseline), Math.round(own), ratio]);
            if (ratioMin !== undefined && version === versions[0])
              goals.push(goal(`of the bridge: ${name}`, ratio, `≥ ${ratioMin}`, ratio >= ratioMin));
          }
        });
    });

    return {
      method: `The same containers run on one peer, and under plain \`runc\` on a bridge without a firewall. iperf3 has one stream, wrk has 8 connections to nginx, and pgbench has 8 to PostgreSQL 15, which the peer manages behind its gate. With \`prefer\`, the default, the gate uses TLS and the image does not. Medians of ${rounds} pairs of ${seconds} s in alternating order.`,
      columns: ['', '', 'bridge', 'Selfman', 'ratio'],
      rows,
      goals,
    };
  },
};
