import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { DataReport } from '../../src/management/httpApi/index.ts';
import { kindOf, rows } from '../../src/peer/health/index.ts';
import { metricsOf } from '../../src/peer/process/metrics/metrics.ts';
import { outcomeOf, Processes, portOf, run } from '../fixtures/peers/processes.ts';

const shipped = join(import.meta.dirname, '../../docs/operate/prometheus');
const rulesFile = join(shipped, 'alerts.yaml');
const rules: { alert: string; expr: string }[] = parse(readFileSync(rulesFile, 'utf8')).groups[0].rules;
const panels: { type: string; targets: { expr: string; instant?: boolean }[] }[] = JSON.parse(
  readFileSync(join(shipped, 'grafana.json'), 'utf8'),
).panels;
const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
const folder = mkdtempSync(join(tmpdir(), 'selfman-prometheus-'));
let processes: Processes;

/** JSON is valid YAML. */
function fileWith(content: object): string {
  const file = join(folder, 'input.yaml');
  writeFileSync(file, JSON.stringify(content));
  return file;
}

beforeAll(async () => {
  processes = await Processes.start(1);
});

afterAll(async () => {
  await processes?.stop();
  rmSync(folder, { recursive: true });
});

test('promtool accepts the rules and the queries of the Grafana dashboard', async () => {
  expect(await run('promtool', ['check', 'rules', rulesFile])).toContain(`SUCCESS: ${rules.length} rules found`);
  const records = queries.map((query, i) => ({ record: `panel${i}`, expr: query.replace('$__rate_interval', '1m') }));
  const file = fileWith({ groups: [{ name: 'panels', rules: records }] });
  expect(await run('promtool', ['check', 'rules', file])).toContain(`SUCCESS: ${queries.length} rules found`);
});

test('the dashboard keeps systems apart, and its numbers vanish when no peer answers', () => {
  expect(queries.filter((query) => !query.includes('job="$job"'))).toEqual([]);
  // With a range, Grafana shows the last value of that range, however old it is.
  expect(panels.filter(({ type, targets }) => type === 'stat' && !targets[0]!.instant)).toEqual([]);
});

test('each rule fires for its problem, and none for a healthy system', async () => {
  const series = [
    ['up{job="selfman"}', ['1x70', '0x70']],
    ['selfman_problems', ['0x70', '1x70']],
    ...rows.map((row) => [`selfman_condition{kind="${kindOf(row)}"}`, ['1 stale', '1x70']]),
  ];
  const tests = [0, rules.length].map((value, i) => ({
    interval: '1m',
    input_series: series.map(([name, values]) => ({ series: name, values: values[i] })),
    promql_expr_test: [
      {
        expr: 'count(ALERTS{alertstate="firing"}) or vector(0)',
        eval_time: '65m',
        exp_samples: [{ labels: '{}', value }],
      },
    ],
  }));
  const outcome = await outcomeOf('promtool', ['test', 'rules', fileWith({ rule_files: [rulesFile], tests })]);
  expect(outcome, outcome.errors).toMatchObject({ code: 0 });
});

test('an alert stays while the state is unknown, and ends when its absence is known', async () => {
  const series = {
    'selfman_condition{kind="service"}': '1x5 stale',
    'selfman_condition{kind="unknown"}': '_x6 1x14 stale',
    selfman_problems: '1x30',
  };
  const at = (time: string, value: number) => ({
    expr: 'count(ALERTS{alertname="SelfmanServiceDown", alertstate="firing"}) or vector(0)',
    eval_time: time,
    exp_samples: [{ labels: '{}', value }],
  });
  const inputs = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  const tests = [{ interval: '1m', input_series: inputs, promql_expr_test: [at('19m', 1), at('23m', 0)] }];

  const outcome = await outcomeOf('promtool', ['test', 'rules', fileWith({ rule_files: [rulesFile], tests })]);
  expect(outcome, outcome.errors).toMatchObject({ code: 0 });
});

test('peers export every metric that the rules and the dashboard use', async () => {
  const peer = processes.peers[0]!;
  await processes.leader();
  await run('redis-cli', ['-p', portOf(peer.redis), 'SET', 'a', '1']);
  const own = await (await fetch(`http://${peer.http}/metrics`)).text();
  expect(own).toMatch(/^selfman_command_duration_seconds_count [1-9]/m);
  expect(own).toMatch(/^selfman_copy_time_ahead_seconds/m);
  // Its released name stays, although promtool dislikes the unit.
  const { errors } = await outcomeOf('promtool', ['check', 'metrics'], { input: own });
  expect(errors.split('\n').filter((line) => line !== '' && !line.includes('time_ahead_ms'))).toEqual([]);

  const app = 'shop';
  const service = 'web';
  const traffic = [{ app, service, release: 1, requests: 1, failures: 0, cpuMs: 1, latencies: [], idleLatencies: [] }];
  const { text: ofApps } = await metricsOf(
    { ...(await peer.status())!, backups: { isOverdue: false } },
    { instances: [], traffic, jobs: [{ app, name: 'nightly', hasFailed: false }] } as Parameters<typeof metricsOf>[1],
    new Map(),
    [{ app, service, kind: 'database', state: 'ok', primary: 'a', bytes: 1, copies: [] } as unknown as DataReport],
    {
      busyMs: 0,
      cpuMs: 0,
      waitMs: 0,
      syncMs: 0,
      latencies: [],
      latencySumMs: 0,
      appMemory: [{ app, bytes: 1 }],
    } as never,
  );
  const used = [...queries, ...rules.map(({ expr }) => expr)].join(' ').match(/selfman_\w+/g)!;
  expect(used.filter((name) => !new RegExp(`\\b${name}\\b`).test(own + ofApps))).toEqual([]);
});
