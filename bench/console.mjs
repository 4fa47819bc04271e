/**
 * Measures the weight of the console, how soon it shows, and what an open page costs its peer:
 * `npm run bench -- console [--large] [--seconds 40] [--save]`. It needs Chromium and Linux.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { fillSystem } from './console/largeSystem.mjs';
import { pause, RealSystem } from './shared/realSystem.mjs';
import { printed } from './shared/report.mjs';

const { values: options } = parseArgs({
  options: {
    large: { type: 'boolean', default: false },
    seconds: { type: 'string', default: '40' },
    save: { type: 'boolean', default: false },
  },
});
const seconds = Number(options.seconds);
const warmUpMs = 5_000;
/** A new process compiles code for some time. */
const settleMs = 50_000;
/** The address of each view, and an element that shows that its content has arrived. */
const views = {
  overview: ['overview', '.plot canvas'],
  'peers and cells': ['cells', '[aria-label=Cells] td'],
  data: ['data', '.key-list a'],
};

/** The processor time of all threads of a process, in milliseconds. */
function cpuMsOf(pid) {
  const times = readdirSync(`/proc/${pid}/task`).map((id) => readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8'));
  return times.reduce((sum, line) => sum + Number(line.split(' ')[0]) / 1e6, 0);
}

async function percentOfCore({ process: { pid } }) {
  await pause(warmUpMs);
  const before = cpuMsOf(pid);
  await pause(seconds * 1_000);
  return (cpuMsOf(pid) - before) / seconds / 10;
}

/** Opens a view with an empty cache. */
async function measureView(browser, peer, [path, selector]) {
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
  await page.goto(`http://${peer.http}/#/${path}`, { waitUntil: 'commit' });
  const shown = await page.waitForFunction((one) => document.querySelector(one) && performance.now(), selector);
  const cpu = await percentOfCore(peer);
  const { paintMs, bytes } = await page.evaluate(() => {
    const files = performance.getEntries().filter((one) => one.entryType === 'navigation' || /\/page\./.test(one.name));
    return {
      paintMs: performance.getEntriesByName('first-contentful-paint')[0].startTime,
      bytes: files.reduce((sum, { transferSize }) => sum + transferSize, 0),
    };
  });
  const contentMs = await shown.jsonValue();
  await page.close();
  return { paintMs, contentMs, bytes, cpu };
}

async function measureSystem(browser, system, count, cells, keys) {
  const running = await RealSystem.start(count);
  try {
    const [peer] = running.peers;
    await fillSystem(peer, cells, keys);
    await pause(settleMs);
    let before = await percentOfCore(peer);
    const found = [];
    for (const [view, target] of Object.entries(views)) {
      const measured = await measureView(browser, peer, target);
      const after = await percentOfCore(peer);
      found.push({ system, view, ...measured, idle: [before, after], cost: measured.cpu - (before + after) / 2 });
      before = after;
    }
    return found;
  } finally {
    await running.stop();
  }
}

const beganMs = performance.now();
const browser = await chromium.launch({
  executablePath: execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
  args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking', '--disable-component-update'],
});
const size = options.large
  ? ['1 peer, 3,000 cells, a million keys', 1, 3_000, 1_000_000]
  : ['3 peers, 1 cell', 3, 1, 1_000];
const results = await measureSystem(browser, ...size).finally(() => browser.close());

const goalOf = (what, figure, most) => ({ what, figure, goal: `< ${most}`, isMet: figure < most });
const worst = (name) => Math.max(...results.map((one) => one[name]));
const machine = `${cpus().length} cores (${cpus()[0].model}), Node ${process.versions.node}`;
const largeLimits = 'The load of so many idle cells varies by more than the goal, so it hides the cost of a page.';
const result = {
  method: `Chromium opens each view once with an empty cache, over the loopback. Then the processor time of the peer's process is measured for ${seconds} s. The cost of the page is that share of a core minus the mean of the same measurement without a page, before and after. ${machine}.${options.large ? ` ${largeLimits}` : ''}`,
  columns: ['system', 'view', 'first paint, ms', 'content, ms', 'without a page, %', 'with the page, %', 'cost, %'],
  rows: results.map(({ system, view, paintMs, contentMs, idle, cpu, cost }) => [
    ...[system, view, Math.round(paintMs), Math.round(contentMs)],
    ...[idle.map((one) => one.toFixed(2)).join(', '), cpu.toFixed(2), cost.toFixed(2)],
  ]),
  goals: [
    goalOf('page, script and styles, kB', Math.round(worst('bytes') / 1_000), 200),
    goalOf('first paint, ms', Math.round(worst('paintMs')), 1_000),
    goalOf('cost of an open page, % of a core', Number(worst('cost').toFixed(2)), 1),
  ],
};
const command = `npm run bench -- console ${options.large ? '--large ' : ''}--seconds ${seconds}`;
const text = printed({ title: 'The console' }, result, command, Math.round((performance.now() - beganMs) / 1_000));
console.log(text);
if (options.save) writeFileSync(new URL(`results/console${options.large ? 'Large' : ''}.md`, import.meta.url), text);
