import { expect, test } from 'vitest';
import { dayMs, type Fault, interval, nowMs, observed, requests } from '../../../test/fixtures/rigs/observedSystem.ts';
import { AlertTracker } from './alertTracker.ts';
import { assess, isObserved } from './assessment.ts';
import { kindOf } from './row.ts';
import { rowOf, rows } from './table.ts';

const copy = (state: string, lag = 0) => ({ copies: [{ peer: 'b', state, lag }] });
const rollout = (phase: string, tookMs = 0) => ({ rollout: { to: 2, phase, tookMs, reason: 'it exited' } });
const expelled = {
  peer: { status: 'dead', isExpelled: true },
  cell: { survivesFailuresNow: 0, repairs: ['b is expelled'] },
};
const clocksAt = (...offsets: number[]) => offsets.map((aheadMs, i) => ({ peer: 'ac'[i], aheadMs }));
const idle = (count: number) => Array(count).fill(interval({ requests: [] }));
const failedOnce = interval(requests({ ended: 1, failed: 1 }));
const turn = (phase: string, more = {}) => ({ machine: { maintenance: { turn: { peer: 'c', phase, ...more } } } });
const aging = (server: object, more = {}) => {
  const current = { distribution: { id: 'debian', version: '99' }, nodeVersion: '99.0.0', securityUpdates: [] };
  return {
    machine: { aging: { nowMs: Date.UTC(2028, 2), server: { ...current, ...server }, databases: [], ...more } },
  };
};
const fillingWith = (gigabytes: number) => ({
  machine: { diskSamples: Array.from({ length: 72 }, (_, hour) => (gigabytes + 3 - hour / 24) * 2 ** 30) },
});
const updateDueFor = (days: number) => {
  const changes = [{ service: 'web', from: { reference: 'shop:1.0' }, to: { reference: 'shop:1.1' } }];
  const update = { changes, state: 'blocked', reason: 'a peer is absent', dueMs: nowMs - days * dayMs };
  return { sources: { updates: [{ app: 'shop', mode: 'act', updates: [update] }] } };
};
const publicIngress = { ingresses: [{ peer: 'a', address: '0.0.0.0:80' }] };
const failedPush = { commit: { hash: '0123456789abcdef' }, state: 'failed', problem: 'no module' };
const followed = (report: object) => ({
  sources: { sources: [{ app: 'shop', branch: 'main', deployments: [], ...report }] },
});
const token = (daysLeft: number, days = 90) => ({
  sources: {
    tokens: [{ name: 'ci', createdMs: nowMs + (daysLeft - days) * dayMs, expiresMs: nowMs + daysLeft * dayMs }],
  },
});

/** The id of a condition, a part of its cause, and a fault that causes it. */
const cases: [string, string, Fault][] = [
  ['peer/b', 'Peer b is dead', { peer: { status: 'dead' } }],
  ['peer/b', 'is not answering', { peer: { status: 'suspected' } }],
  ['peer/b', 'answers very late', { sources: { slowPeers: ['b'] } }],
  [
    'quarantine/b',
    'because it flaps',
    { sources: { quarantines: [{ peer: 'b', cause: 'it flaps', untilMs: nowMs }] } },
  ],
  ['not-serving/a', 'Check the clock.', { status: { troubles: ['Check the clock.'] } }],
  ['unknown', 'unknown: video streams', { sources: { streams: undefined } }],
  ['unknown', 'unknown: cells', { status: { cells: [] } }],
  ['unknown-machine/b', 'has not reported', { peer: { report: undefined } }],
  ['older-peers', 'older peers: b', { peer: { version: '0.4.0', report: undefined } }],
  ['link/b', 'to c goes through a', { machine: { forwarded: [{ to: 'c', via: 'a' }] } }],
  ['insecure', 'without TLS', { status: { self: { isInsecure: true } } }],
  ['undelivered/b', 'alerts.ntfy: gone', { machine: { undelivered: [{ receiver: 'ntfy', reason: 'gone' }] } }],
  ['disk-full/b', 'is full', { load: { diskFreeBytes: 1e6 } }],
  ['disk-full/b', 'is full', { cell: { isFull: true } }],
  ['disk-filling/b', '95 % full', { load: { diskUsed: 0.95 } }],
  ['disk-trend/b', 'a day, and will be full within 14 days', fillingWith(14)],
  ['disk-goal/b', 'the goal is 80 %', { load: { diskUsed: 0.85 } }],
  ['disk-slow/b', '40 ms, and 1.0 ms on a typical peer', { load: { syncMs: 40 }, peer: { typicalSyncMs: 1 } }],
  ['disk-slow/b', 'takes 300 ms.', { load: { syncMs: 300 } }],
  ['disk-hanging/b', 'waited for 12 s', { machine: { pendingSyncMs: 12_000 } }],
  ['overload/b', '21 threads compete for 2 cores', { interval: { runnable: 21 } }],
  ['overload/b', 'waits for a core 80 %', { interval: { waitMs: 4_000 } }],
  ['busy/b', '90 % of a core', { interval: { cpuMs: 4_500 } }],
  ['surge/b', '900 commands', { machine: { surges: [{ app: '', perSecond: 900, usualPerSecond: 9 }] } }],
  ['runner/b', 'not responded for 20 s', { machine: { runner: { silentMs: 20_000, problem: '' } } }],
  ['ingress/b', 'port in use', { machine: { runner: { silentMs: 0, problem: 'port in use' } } }],
  ['unit/b', 'only 2995 threads', { machine: { unitTasksMax: 2_995 } }],
  ['clock/b', 'is 300 days ahead of that of a, c', { machine: { clocks: clocksAt(-300 * dayMs, -300 * dayMs) } }],
  ['clock/b', 'is 40 seconds behind that of a.', { machine: { clocks: clocksAt(40_000), logAheadMs: dayMs } }],
  ['store-time/b', 'is 3 hours ahead of the clock', { machine: { clocks: clocksAt(dayMs, 0), logAheadMs: dayMs / 8 } }],
  ['majority', 'cannot reach b', { cell: { survivesFailuresNow: -1 }, peer: { status: 'dead' } }],
  ['leader', 'c1 has no leader', { cell: { leader: '' } }],
  ['cell-copies', 'b is away', { cell: { survivesFailuresNow: 0, repairs: ['b is away'] } }],
  ['cell-copies', '1 of 3 members', { cell: { members: ['a'], learners: ['b', 'c'], survivesFailuresNow: 0 } }],
  ['too-few-peers', 'no substitute', expelled],
  ['cell-change', 'adding d', { cell: { repairs: ['adding d'] } }],
  ['cell-placement', 'share zone', { cell: { warnings: ['a and b share zone east'] } }],
  ['cell-size/b', '60 % of the size', { machine: { largestCell: { cell: 'c1', ceilingShare: 0.6 } } }],
  ['commands/b', '30 of the last 60', { interval: { commands: { ended: 10, failed: 5, slow: 0 } } }],
  ['commands-slow/b', 'more than 500 ms', { interval: { commands: { ended: 10, failed: 0, slow: 5 } } }],
  ['lost-writes/b', 'has lost 6', { interval: { lostWrites: 1 } }],
  ['copies-differ', 'cell c1', { machine: { differingCells: ['c1'] } }],
  ['database/shop.db', 'unavailable: a is gone', { database: { state: 'unavailable', problem: 'a is gone' } }],
  ['database/shop.web', 'The folder shop.web', { folder: { state: 'unavailable' } }],
  [
    'database-starting/shop.db',
    'created',
    { app: { release: 0, ...rollout('replacing') }, database: { state: 'unavailable' } },
  ],
  ['read-only/shop.db', 'only reads', { database: { isReadOnly: true } }],
  [
    'database-damage/shop.db',
    'standby on b has them',
    { database: { lostPages: { path: 'base/5/16386', peer: 'b' } } },
  ],
  ['convertible/shop.db', 'no replicated volume', { database: { isConvertible: true } }],
  ['connections/shop.db', 'are in use', { database: { isCrowded: true } }],
  ['database-risk/shop.db', 'at risk: it has a tablespace', { database: { risk: 'it has a tablespace' } }],
  ['data-copies/shop.db', 'b does not answer', { database: copy('absent') }],
  ['data-copies/shop.db', 'no version 15', { database: { ...copy('failed'), problem: 'no version 15' } }],
  ['data-copies/shop.db', 'another one is due', { database: { spareCopies: 1 } }],
  ['data-copies/shop.web', '50 s old', { folder: copy('following', 50_000) }],
  ['discarded-files/shop.web', 'b had no room', { folder: { discardedOn: 'b' } }],
  ['single-copy/shop.db', 'only copy on a', { database: { state: 'exposed', copies: [] } }],
  ['image/shop.web', 'Only a has', { service: { imageOn: ['a'] } }],
  ['pinned/shop.web', 'does not survive', { folder: { engine: 'MongoDB', isPinned: true } }],
  ['unsafe-copies/shop.web', 'MongoDB', { folder: { engine: 'MongoDB' } }],
  ['volume-full/shop.db', 'cannot grow', { database: { isFull: true } }],
  ['volume-damage/shop.db', 'no two agree', { database: { isDisputed: true } }],
  ['volume-filling/shop.db', 'of its 100 inodes', { database: { usage: { inodes: 100, freeInodes: 9 } } }],
  ['volume-filling/shop.db', 'of its keep_limit', { database: { usage: { usedBytes: 95, limitBytes: 100 } } }],
  ['volume-preallocated/shop.db', 'has preallocated 1', { database: { usage: { preallocatedBytes: 2 ** 30 } } }],
  ['volume-slow-copy/shop.db', 'its copy on c', { database: { slowPeers: ['c'] } }],
  ['volume-bad-copy/shop.db', 'was deleted', { database: { defect: 'the copy on c was deleted' } }],
  ['volume-loss/shop.db', 'may have lost data', { database: { incident: 'e2fsck has changed it' } }],
  ['service/shop.web', 'web.1 on a: exit 1', { instance: { state: 'failing', problem: 'exit 1' } }],
  ['service/shop.web', 'no peer has started', { app: { instances: [] } }],
  [
    'capacity/shop.web',
    'after the loss of a: no other machine has 2.0 GiB of memory',
    { service: { shortage: { peers: ['a'], lacks: 'memory', bytes: 2 ** 31 } } },
  ],
  ['crashing/shop.web', 'restarted 3 times', { instance: { restarts: 3, sinceMs: nowMs } }],
  ['crashing/shop.web', 'restarted 3', { instance: { restarts: 3, sinceMs: nowMs - 69_000, lastRunMs: 70_000 } }],
  ['instances/shop.web', '1 of 2', { service: { wanted: 2 } }],
  ['requests/shop.web', '60 of the last 600', { interval: requests({ failed: 10 }) }],
  ['requests/shop.web', 'no complete response', { interval: requests({ abandoned: 50 }) }],
  [
    'requests/shop.web',
    '3 of the last 3',
    {
      machine: {
        intervals: Array(3)
          .fill([failedOnce, ...idle(11)])
          .flat(),
      },
    },
  ],
  [
    'regression/shop',
    'fails. It stays, because',
    { app: { deployedAtMs: nowMs, regression: { problem: 'GET / fails', migration: 'x' } } },
  ],
  [
    'undone/shop',
    'v3 of shop was rolled back: x',
    { app: { rollout: { to: 2, phase: 'live', undone: { release: 3, reason: 'x' } } } },
  ],
  ['stalled/shop.web', '3 requests', { interval: requests({ ended: 0, stalled: 3 }) }],
  ['saturated/shop.web', 'refused 40 requests', { interval: requests({ ended: 0, shed: 40 }) }],
  ['check/shop.web', 'but it answers 404', { instance: { checkWarning: 'it answers 404' } }],
  ['port/shop.web', 'Port 22 of shop.web', { service: { publicPorts: [{ port: 22, blockedOn: ['b'] }] } }],
  [
    'domain/shop',
    'for example.org/a, which belongs to blog',
    { app: { conflicts: [{ address: 'example.org/a', owner: 'blog' }] } },
  ],
  ['rollback/shop', 'Release v2 of shop was rolled back to v1: it exited.', { app: rollout('back') }],
  ['rollback/shop', 'does not start', { app: { release: 0, ...rollout('failing') } }],
  ['rollout/shop', 'after 60 minutes', { app: rollout('first', 3_600_000) }],
  ['job/shop.tick', 'failed: exit 1', { app: { runs: [{ id: 'tick@1', state: 'failed', problem: 'exit 1' }] } }],
  ['job/shop.tick', '2 runs left out', { app: { jobs: [{ name: 'tick', stuck: { sinceMs: nowMs, skipped: 2 } }] } }],
  ['component/shop', '2 loops or components', { sources: { components: new Map([['shop', 2]]) } }],
  [
    'confinement/b',
    'runs as root',
    { machine: { runner: { silentMs: 0, problem: '', confinementGap: 'runs as root' } } },
  ],
  ['open-port/shop.web', 'at TCP 80', { instance: { portWarning: 'listens at TCP 80' } }],
  ['local-ports/shop', 'can reach the ports of the peer', { service: { localPorts: ['all'] } }],
  [
    'plain-http/shop',
    'no HTTPS for shop.example.com.',
    {
      app: publicIngress,
      service: { domains: ['example.org', 'shop.example.com', 'shop.internal'] },
      sources: { certificateOrders: 'unset' },
    },
  ],
  ['inherited-name/shop', 'at shop.example.com,', { app: { inheritedNames: ['shop.example.com'] } }],
  [
    'plain-password/shop',
    'without HTTPS',
    { app: publicIngress, service: { hasBasicAuth: true, allowsPlainHttp: true } },
  ],
  ['open-copy/shop', 'no password and reaches the outside', { app: { dataFrom: 'production' } }],
  ['backup', 'is overdue', { sources: { backups: { isOverdue: true } } }],
  ['database-backup/shop.db', 'damaged page', { database: { backupProblem: 'damaged page' } }],
  ['database-backup/shop.db', 'since 2026-12-29 00:00 UTC', { database: { backupAtMs: nowMs - 3 * dayMs } }],
  ['local-backup/shop.db', 'because b has no room', { database: { fullArchiver: 'b' } }],
  ['restore-point-lost/shop.db', 'no longer in p2', { app: { lostPoints: [{ point: 'p2', part: 'shop.db' }] } }],
  ['no-backups', 'no regular backup', { status: { backups: undefined }, settings: { backup: undefined } }],
  ['repository', 'Access Denied', { repository: { problem: 'Access Denied' } }],
  ['repository-backlog', '4101 expired snapshots', { repository: { backlog: 4_101 } }],
  ['repository-shared', 'system 1f writes', { repository: { otherWriter: '1f' } }],
  ['backup-protection', 'no Object Lock', { repository: { protection: { problem: 'no Object Lock' } } }],
  ['repository-backup/shop.db', 'restic is missing', { part: { problem: 'restic is missing' } }],
  ['repository-backup/shop.db', 'no commits after', { part: { savedMs: nowMs - 301_000 } }],
  ['repository-backup/store', 'is from', { part: { kind: 'store', name: 'store', fullMs: nowMs - 3 * dayMs } }],
  ['repository-backup/store', 'is from', { part: { kind: 'store', name: 'store', fullMs: nowMs + 3 * dayMs } }],
  ['backup-check/shop.db', 'damaged index', { part: { check: { atMs: nowMs, problem: 'damaged index' } } }],
  ['backup-check/shop.db', 'last verified', { part: { check: { atMs: nowMs - 3 * dayMs } } }],
  ['backup-check/store-changes', 'lacks its file', { repository: { changesCheck: { problem: 'lacks its file' } } }],
  ['partial-store/shop.cache', 'only some of its keys', { repository: { partialStores: ['shop.cache'] } }],
  ['first-backup', 'the database shop.db', { part: { check: undefined } }],
  ['recovery-file', 'No recovery file', { repository: { isKeySaved: false } }],
  ['backup-spread/shop.db', 'different moments', { part: { isSpread: true } }],
  ['no-folder-backups', 'have no backup', { settings: { backup: { folder: '/backups', everyMs: dayMs } } }],
  [
    'certificate/example.org',
    'renewed: no answer. It expires on 2027-03-02.',
    { certificate: { problem: 'no answer' } },
  ],
  [
    'certificate/example.org',
    'expires on 2027-01-06',
    { certificate: { isGiven: true, expiresMs: nowMs + 5 * dayMs } },
  ],
  ['certificate-expired/example.org', 'has expired', { certificate: { expiresMs: nowMs } }],
  ['authority', 'It expires.', { machine: { authorityWarning: 'It expires.' } }],
  ['git/shop', 'follows main, but it has no branch', followed({ problem: 'it has no branch' })],
  ['push/shop', '0123456789 of main is not deployed: no module', followed({ deployments: [failedPush] })],
  ['token/ci', 'expires on 2027-01-15', token(14)],
  ['token/ci', 'expired on 2026-12-18', token(-14, 29)],
  ['dns', 'follow the peers: refused', { sources: { dns: { problem: 'refused' } } }],
  ['dns-address/b', 'is not in DNS', { sources: { dns: { unknownPeers: ['b'] } } }],
  ['dns-records', 'of example.org (AAAA) have no', { sources: { dns: { foreignSets: ['example.org (AAAA)'] } } }],
  ['dns-proxied', 'proxies example.org', { sources: { dns: { untrustedNames: ['example.org'] } } }],
  ['stream/talk', 'fails: no source', { stream: { state: 'failing', problem: 'no source' } }],
  ['stream/talk', 'refuses new viewers', { stream: { isFull: true } }],
  ['stream-starting/talk', 'no picture', { stream: { state: 'starting' } }],
  ['stream-recording/talk', 'has stopped', { stream: { recording: { peers: [], problem: 'peer b: full' } } }],
  ['stream-ending/talk', 'not complete', { stream: { state: 'ending' } }],
  ['stream-copies/talk', 'peer b: full', { stream: { state: 'ready', problem: 'peer b: full' } }],
  [
    'operation/1a',
    'The restore of local cannot finish: no room',
    { sources: { workflows: [{ id: '1a', title: 'the restore of local', problem: 'no room' }] } },
  ],
  ['drained/b', 'accepts no work', { machine: { isDrained: true } }],
  ['upgrade', 'upgraded to 1.0.0', { machine: { upgrade: { phase: 'running', version: '1.0.0' } } }],
  [
    'upgrade-reverting',
    'because it ended',
    { machine: { upgrade: { phase: 'reverting', version: '1.0.0', reason: 'it ended' } } },
  ],
  ['maintenance/c', 'is being maintained, and reboots', turn('rebooting')],
  ['downtime', 'during the maintenance of c', turn('rebooting', { allowsDowntime: true })],
  ['maintenance-stopped/c', 'c has failed: no runc', turn('failed', { obstacle: 'no runc' })],
  ['self-test/b', '"image". No space', { machine: { selfTestFailures: [{ kind: 'image', problem: 'No space' }] } }],
  ['unpatched/b', 'peer c is away', aging({}, { overdue: 'peer c is away' })],
  ['updates/b', '1 security update to install: curl', aging({ securityUpdates: ['curl'] })],
  ['reboot/b', 'a new kernel', aging({ rebootReason: 'a new kernel' })],
  [
    'old-system/b',
    'Debian 12, whose security updates end in 2028-06',
    aging({ distribution: { id: 'debian', version: '12' } }, { nowMs: Date.UTC(2028, 3) }),
  ],
  ['old-node/b', 'end in 2028-04', aging({ nodeVersion: '24.22.0' })],
  ['old-postgres/shop.db', 'have ended in 2027-11', aging({}, { databases: [{ name: 'shop.db', major: 15 }] })],
  ['update-overdue/shop.web', 'from shop:1.0 to shop:1.1: a peer is absent', updateDueFor(16)],
  [
    'registry/shop',
    'are not known: denied',
    { sources: { updates: [{ app: 'shop', mode: 'act', updates: [], problem: 'denied' }] } },
  ],
  ['new-image/shop.web', 'a peer is absent', updateDueFor(14)],
];

/** Returns a function that observes a fault for some seconds, and returns the ids of the alerts that fire then. */
function alerts() {
  const tracker = new AlertTracker([], 0);
  let monotonicMs = 0;

  return (seconds: number, fault: Fault, isSender = true) => {
    const observation = observed(fault);
    const { conditions } = assess(observation);

    for (const endMs = monotonicMs + seconds * 1_000; monotonicMs < endMs; monotonicMs += 5_000)
      tracker.update({
        conditions,
        isObserved: (id) => isObserved(id, observation),
        isSender,
        monotonicMs,
        wallMs: nowMs,
      });
    return tracker.firing.map(({ id }) => id);
  };
}

test('every row has a case and a kind of its own, and alerts unless it is a note', () => {
  expect([...new Set(cases.map(([id]) => kindOf({ id })))]).toEqual(rows.map(kindOf));
  expect(rows.filter(({ severity, alert }) => (severity === 'info') !== (alert === undefined))).toEqual([]);
});

test.each(cases)('%s begins and ends: %s', (id, cause, fault) => {
  const { severity } = rowOf({ id })!;
  const health = assess(observed(fault));
  const condition = health.conditions.find((one) => one.id === id);
  expect(condition?.cause).toContain(cause);
  expect(condition?.nextStep).not.toMatch(/APP|NAME|PEER|`/);
  expect(health.severity).toBe({ critical: 'bad', warning: 'warn', info: 'good' }[severity]);

  const observe = alerts();
  expect(observe(severity === 'critical' ? 35 : 3_600, fault).includes(id)).toBe(severity !== 'info');
  expect(observe(20, {})).toEqual([]);
});

test.each<[string, Fault]>([
  ['a healthy system', {}],
  [
    'a stopped application with visitors',
    { app: { isStopped: true, instances: [] }, interval: requests({ failed: 99 }) },
  ],
  ['a first release that starts', { app: { release: 0, instances: [], ...rollout('replacing') } }],
  ['an instance that crashed long ago', { instance: { restarts: 9 } }],
  ['a failover of ten seconds', { machine: { intervals: [interval(), failedOnce, failedOnce, failedOnce] } }],
  ['failures of three minutes ago', { machine: { intervals: [...Array(6).fill(failedOnce), ...idle(36)] } }],
  ['a disk that is not measured', { load: { diskUsed: 0, diskFreeBytes: 0 } }],
  ['a copy on a peer that has left', { peer: { status: 'left' }, folder: copy('absent') }],
  ['a copy on an expelled peer', { peer: { status: 'dead', isExpelled: true }, folder: copy('absent') }],
  [
    'a given certificate that nothing serves',
    { sources: { streams: [] }, certificate: { domain: 'old.example.org', isGiven: true, expiresMs: 1 } },
  ],
  ['one other clock that is wrong', { machine: { clocks: clocksAt(dayMs, 0) } }],
  ['the certificate of a former domain', { certificate: { domain: 'old.example.org', expiresMs: 1 } }],
  ['a disk that lasts 15 days', fillingWith(15)],
  [
    'a failed push that a later one has fixed',
    followed({ deployments: [failedPush, { ...failedPush, state: 'live' }] }),
  ],
  ['a token with 15 days left', token(15)],
  ['a token that expired 15 days ago', token(-15)],
  ['a token that was made for 28 days', token(1, 28)],
  ['a stream that waits for its encoder', { stream: { state: 'waiting' } }],
])('%s has no condition', (_, fault) => {
  expect(assess(observed(fault)).conditions).toEqual([]);
});

test('status --wait does not wait for the copies of an expelled peer that has no substitute', () => {
  expect(assess(observed(expelled)).conditions.filter((one) => rowOf(one)?.isAwaited)).toEqual([]);
});

test('a short outage causes no alert, and a program that keeps crashing causes one', () => {
  const down = { app: { instances: [] } };
  const observe = alerts();
  expect([observe(15, down), observe(20, {}), observe(15, down), observe(5, {})].flat()).toEqual([]);
  expect([observe(5, down), observe(10, {}), observe(5, down)].flat()).toEqual(Array(3).fill('service/shop.web'));
});

test.each<[string, Fault, Fault]>([
  ['service/shop.web', { app: { instances: [] } }, { sources: { apps: undefined } }],
  [
    'requests/shop.web',
    { interval: requests({ failed: 50 }) },
    { peer: { status: 'dead' }, sources: { apps: undefined } },
  ],
  ['disk-hanging/b', { machine: { pendingSyncMs: 20_000 } }, { peer: { status: 'dead' } }],
  ['majority', { cell: { survivesFailuresNow: -1 } }, { status: { cells: [] } }],
])('HEALTH-2: the alert %s stays while its source is unknown', (id, fault, blindness) => {
  const observe = alerts();
  observe(60, fault);
  expect(observe(600, blindness)).toContain(id);
});

test('an alert that returns at once is held through further recoveries', () => {
  const observe = alerts();
  const cycles = Array.from({ length: 5 }, () => [
    observe(30, { app: { instances: [] } }).length,
    observe(25, {}).length,
  ]);

  expect(cycles.join(' ')).toBe('1,0 1,1 1,1 1,1 1,1');
  expect(observe(60, {})).toEqual([]);
});

test('a peer that is no longer the sender finishes its alerts, and begins no others', () => {
  const observe = alerts();
  observe(5, { app: { instances: [] } });
  expect(observe(60, { app: { instances: [] }, cell: { leader: '' } }, false)).toEqual(['service/shop.web']);
  expect(observe(20, {}, false)).toEqual([]);
});

test('the output of a program becomes one line of limited length', () => {
  const problem = `\u001b[2J\nGood:\u202e ${'😀'.repeat(5_000)}`;
  const [{ cause }] = assess(observed({ instance: { state: 'failing', problem } })).conditions;
  expect(cause).toMatch(/^[ -~]+(😀){100,400} ?…$/u);
});

test('an alert has no output of a program', () => {
  const tracker = new AlertTracker([], 0);
  const { conditions } = assess(observed({ instance: { state: 'failing', problem: 'exit code 1, Error: hush' } }));
  for (const monotonicMs of [0, 3_600_000])
    tracker.update({ conditions, isObserved: () => true, isSender: true, monotonicMs, wallMs: nowMs });

  expect(JSON.stringify(conditions)).toContain('hush');
  expect(tracker.firing[0].text).toContain('exit code 1. ');
  expect(JSON.stringify(tracker.firing)).not.toContain('hush');
});
