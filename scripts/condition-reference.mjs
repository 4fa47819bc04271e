// Writes the manual's table of conditions and the Prometheus rules. `--check` writes nothing and fails if one is not up to date.
import { readFileSync, writeFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { isAboutPeer, kindOf, rowGroups, rows } from '../dist/peer/health/index.js';

const self = 'node scripts/condition-reference.mjs';
const origin = `Made from the table of conditions by \`${self}\`.`;

const intro = `These are all problems that the system [reports](../operate/monitor.md#health). A condition shows at once, and causes an [alert](../operate/alerts.md) when it has lasted for the time in the table. \`selfman status --wait\` waits for the end of those that are marked *awaited*.
`;

function delayOf(alert) {
  if (alert === undefined) return 'none';
  if (alert.afterMs === 0) return 'at once';
  return alert.afterMs % 60_000 === 0 ? `${alert.afterMs / 60_000} min` : `${alert.afterMs / 1_000} s`;
}

function lineOf({ id, severity, isAwaited, when, alert, nextStep }) {
  return `| \`${id}\` | ${severity}${isAwaited ? ', awaited' : ''} | ${when} | ${delayOf(alert)} | ${nextStep} |\n`;
}

function plain(markdown) {
  return markdown.replace(/\[(.*?)\]\(.*?\)/g, '$1').replaceAll('`', '');
}

/** HEALTH-2: an alert about the state of applications stays while no peer knows that state. */
function expressionOf(row) {
  const present = `selfman_condition{kind="${kindOf(row)}"}`;
  const firing = `ALERTS{alertname="Selfman${row.alert.name}", alertstate="firing"}`;
  const knowing = 'selfman_problems unless on (job, instance) selfman_condition{kind="unknown"}';
  const isAlwaysKnown = row.source === 'status' || row.source === 'missing' || isAboutPeer(row);

  return `max by (job, subject, app) (${isAlwaysKnown ? present : `${present} or (${firing} unless on (job) (${knowing}))`})`;
}

/** MAINT-6: planned work alerts no one. A rule cannot tell the machines apart, so it holds back all warnings. */
function unlessPlanned(expression, severity, name) {
  const kind = severity === 'critical' ? 'downtime' : 'maintenance';
  const planned = `selfman_condition{kind="${kind}"} unless on (job) selfman_condition{kind="maintenance-stopped"}`;
  const firing = `ALERTS{alertname="${name}", alertstate="firing"}`;

  // One that fires already would otherwise be resolved.
  return `(${expression} unless on (job) (${planned})) or (${expression} and on (job, subject, instance) ${firing})`;
}

function ruleOf(row) {
  const { id, alert, severity, when, nextStep } = row;
  const subject = id.includes('/') ? '{{ $labels.subject }}' : 'Selfman';
  const step = plain(nextStep).replace(/APP(\.NAME)?/g, '{{ $labels.app }}');

  return {
    alert: `Selfman${alert.name}`,
    expr: unlessPlanned(expressionOf(row), severity, `Selfman${alert.name}`),
    for: `${alert.afterMs / 1_000}s`,
    labels: { severity },
    annotations: { summary: `${subject}: ${plain(when)}.`, description: `selfman status has the cause. ${step}` },
  };
}

/** No peer can report this one. */
const scrapeRule = {
  alert: 'SelfmanPeerDown',
  expr: unlessPlanned('(up{job="selfman"} == 0)', 'warning', 'SelfmanPeerDown'),
  for: '2m',
  labels: { severity: 'warning' },
  annotations: { summary: 'Peer {{ $labels.instance }} does not answer.' },
};

const sections = Object.entries(rowGroups).map(
  ([title, group]) =>
    `## ${title}\n\n| id | severity | when | alert | next step |\n|---|---|---|---|---|\n${group.map(lineOf).join('')}`,
);
const rules = [scrapeRule, ...rows.filter(({ alert }) => alert !== undefined).map(ruleOf)];
const ruleText = stringify({ groups: [{ name: 'selfman', rules }] }, { lineWidth: 0 });

const files = {
  'docs/reference/conditions.md': [`# Conditions\n\n<!-- ${origin} -->\n`, intro, ...sections].join('\n'),
  'docs/operate/prometheus/alerts.yaml': `# ${origin}\n# SelfmanPeerDown expects the scrape job to be named selfman.\n${ruleText}`,
};

for (const [path, text] of Object.entries(files)) {
  const file = new URL(`../${path}`, import.meta.url);

  if (!process.argv.includes('--check')) writeFileSync(file, text);
  else if (readFileSync(file, 'utf8') !== text) {
    console.error(`${path} is not up to date: run ${self}`);
    process.exitCode = 1;
  }
}
