import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { broughtBack, removed } from '../removal.ts';
import { attemptTriesMax } from './limits.ts';
import { targetsOf, withAttempt } from './source.ts';
import { dueTargetsOf, holdOf, settledSource, withCheck, withNextTry } from './sourceRules.ts';

/** A repository, the records of its applications, and the loop with its rules. */
class World {
  source = { count: 0, options: {}, previewsMax: 2, main: { app: 'shop', branch: 'main', attempts: [] }, pulls: [] };
  heads = new Map([['main', 'c0']]);
  open = [];
  apps = new Map();
  turns = new Map();
  commits = 0;
  nowMs = 0;
  #dueTargetsOf;

  constructor(dueOf = dueTargetsOf) {
    this.#dueTargetsOf = dueOf;
  }

  get states() {
    const stateOf = ({ app, attempts }) => ({
      app: this.apps.get(app),
      turn: this.turns.get(attempts.at(-1)?.turn) ?? { kind: 'lost' },
      isEnding: false,
      isRecent: true,
    });

    return new Map(targetsOf(this.source).map((target) => [target.app, stateOf(target)]));
  }

  get last() {
    return settledSource(this.source, this.states).main.attempts.at(-1);
  }

  liveCommitOf(name = 'shop') {
    const app = this.apps.get(name);

    return app?.releases.find(({ number }) => number === app.live)?.commit.hash;
  }

  push(branch = 'main', hash = `c${++this.commits}`) {
    this.heads.set(branch, hash);
  }

  openPull(number) {
    if (this.open.every((pull) => pull.number !== number)) this.open.push({ number, title: '', branch: `b${number}` });
    this.push(`b${number}`);
  }

  pass() {
    this.source = withCheck(settledSource(this.source, this.states), { heads: this.heads, pulls: this.open });

    for (const pull of this.source.pulls.filter(({ isClosed }) => isClosed)) this.apps.delete(pull.app);
    this.source = { ...this.source, pulls: this.source.pulls.filter(({ isClosed }) => !isClosed) };

    for (const target of this.#dueTargetsOf(this.source, this.states)) {
      const turn = `t${this.turns.size}`;
      this.turns.set(turn, { kind: 'running' });
      this.source = withNextTry(this.source, target, { app: this.apps.get(target.app), turn, nowMs: 0 });
    }
  }

  /** Each running try stores its release. */
  build() {
    for (const { app: name, attempts } of targetsOf(this.source)) {
      const { turn, commit } = attempts.at(-1) ?? {};
      if (this.turns.get(turn)?.kind !== 'running') continue;

      this.deploy(name, commit);
      this.turns.set(turn, { kind: 'lost' });
    }
  }

  deploy(name, commit) {
    const app = this.apps.get(name) ?? { ...newApp(name), expiresMs: name === 'shop' ? undefined : 1 };
    const number = app.releases.length + 1;
    const atMs = ++this.nowMs;

    const releases = [...app.releases, { number, atMs, commit, cause: 'deployment', wasLive: false }];
    this.apps.set(name, { ...app, releases, rollout: { to: number, phase: 'first', beganMs: atMs, reason: '' } });
  }

  remove() {
    const { turn } = this.last;
    if (this.turns.get(turn).kind === 'running')
      this.turns.set(turn, { kind: 'cancelled', problem: 'shop was removed', isPostponed: true });

    this.apps.set('shop', removed(this.apps.get('shop'), 'user a', this.nowMs));
  }

  endRollouts(phase = 'live') {
    for (const [name, app] of this.apps) {
      if (app.rollout?.phase !== 'first') continue;

      const live = phase === 'live' ? app.rollout.to : app.live;
      const releases = app.releases.map((one) => (one.number === live ? { ...one, wasLive: true } : one));
      this.apps.set(name, { ...app, live, releases, rollout: { ...app.rollout, phase, reason: 'it crashes' } });
    }
  }

  killPeer() {
    for (const [id, { kind }] of this.turns) if (kind === 'running') this.turns.set(id, { kind: 'lost' });
  }

  rollBack(to) {
    const rollout = { to, phase: 'live', beganMs: -this.turns.size, rolledBackBy: 'user a', reason: '' };
    this.apps.set('shop', { ...this.apps.get('shop'), live: to, rollout });
  }

  settle() {
    for (let i = 0; i < 4; i++) {
      this.pass();
      this.build();
      this.endRollouts();
    }
  }
}

const number = fc.integer({ min: 1, max: 4 });
const step = fc.oneof(
  fc.constantFrom('push', 'pass', 'pass', 'build', 'endRollouts', 'killPeer').map((name) => [name]),
  number.map((pull) => ['openPull', pull]),
  number.map((pull) => ['close', pull]),
  number.map((commit) => ['push', 'main', `c${commit}`]),
);

async function checkRuns(dueOf?) {
  const property = fc.property(fc.array(step, { minLength: 10, maxLength: 40 }), (steps) => {
    const world = new World(dueOf);

    for (const [name, ...words] of steps) {
      if (name === 'close') world.open = world.open.filter((pull) => pull.number !== words[0]);
      else world[name](...words);

      expect([...world.apps.keys()].filter((app) => app !== 'shop').length).toBeLessThanOrEqual(2);
    }
    world.settle();

    const hashes = world.apps.get('shop').releases.map(({ commit }) => commit.hash);
    const previewed = world.open.filter((pull) => world.apps.has(`shop-pr-${pull.number}`));

    expect(world.liveCommitOf()).toBe(world.heads.get('main'));
    expect(hashes.length).toBeLessThanOrEqual(steps.filter(([name]) => name === 'push').length + 1);
    expect(world.apps.size - 1).toBe(Math.min(2, world.open.length));
    for (const pull of previewed)
      expect(world.liveCommitOf(`shop-pr-${pull.number}`)).toBe(world.heads.get(pull.branch));
  });

  await fc.assert(property, { seed: 108, numRuns: 500, endOnFailure: true });
}

test('SOURCE-1: pushes, force pushes and killed peers end at the heads, within the limit of previews', async () => {
  await checkRuns();
});

test.each([
  [
    'repeats no interrupted try',
    (source, states) => dueTargetsOf(source, states).filter(({ attempts }) => attempts.at(-1)?.state !== 'building'),
  ],
  ['ignores the limit', (source, states) => dueTargetsOf({ ...source, previewsMax: 9 }, states)],
])('that check finds a loop that %s', async (_name, mutant) => {
  await expect(checkRuns(mutant)).rejects.toThrow('Property failed');
});

function worldWithTwoReleases() {
  const world = new World();
  world.settle();
  world.push();
  world.settle();

  return world;
}

test('SOURCE-2: a rollback stays until the branch moves', () => {
  const world = worldWithTwoReleases();
  world.rollBack(1);
  world.settle();

  expect(world.liveCommitOf()).toBe('c0');
  expect(holdOf(world.source, world.states)).toBe('v1 serves in place of c1, so it waits for a new commit');

  world.push();
  world.settle();
  expect(world.liveCommitOf()).toBe('c2');
});

test('SOURCE-2: an interrupted try is not repeated after a rollback', () => {
  const world = worldWithTwoReleases();
  world.push();
  world.pass();
  world.killPeer();
  world.rollBack(1);
  world.settle();

  expect(world.last).toMatchObject({ state: 'cancelled', problem: 'user a rolled back to v1' });
  expect(world.liveCommitOf()).toBe('c0');
});

test('a rejected release is not tried again, and neither is a commit that keeps killing its peer', () => {
  const world = worldWithTwoReleases();
  world.push();
  world.pass();
  world.build();
  world.endRollouts('back');
  world.settle();
  expect(world.last).toMatchObject({ state: 'failed', problem: 'v3 was taken back: it crashes' });

  world.push();
  for (let i = 0; i < 2 * attemptTriesMax; i++) {
    world.pass();
    world.killPeer();
  }
  expect(world.last).toMatchObject({ state: 'failed', tries: attemptTriesMax });
});

test('SOURCE-3: a removed application gets no push, and loses its previews', () => {
  const world = worldWithTwoReleases();
  world.openPull(1);
  world.settle();
  world.apps.delete('shop');
  world.push();
  world.settle();

  expect([...world.apps.keys()]).toEqual([]);
});

test('SOURCE-4: a pull request needs a branch, and stays while the list cannot be read', () => {
  const world = worldWithTwoReleases();
  world.openPull(1);
  world.open.push({ number: 2, title: '', branch: 'refs/pull/2/head' });
  world.settle();

  expect(withCheck(world.source, { heads: new Map(), pulls: undefined }).pulls).toMatchObject([
    { number: 1, head: 'c2' },
  ]);
});

test('a domain that is given during a build waits for the requested deployment', () => {
  const world = worldWithTwoReleases();
  world.push();
  world.pass();
  world.source = {
    ...world.source,
    options: { domains: ['example.org'] },
    main: { ...world.source.main, isRequested: true },
  };
  world.build();
  world.pass();
  expect(world.source.options.domains).toEqual(['example.org']);

  world.settle();
  expect(world.source.options.domains).toBeUndefined();
});

test('a release that the system takes back fails, however many commits were skipped since', () => {
  const world = worldWithTwoReleases();

  for (let i = 0; i < 20; i++) {
    world.push();
    world.pass();
    world.source = withAttempt(world.source, world.source.count, (one) => ({ ...one, state: 'unchanged' }));
  }

  const rollout = { to: 1, phase: 'live', undone: { release: 2, reason: '/cart fails' } };
  world.apps.set('shop', { ...world.apps.get('shop'), live: 1, rollout });
  world.pass();

  expect(world.source.main.attempts).toHaveLength(10);
  expect(world.source.main.attempts[0]).toMatchObject({ state: 'failed', problem: 'v2 was taken back: /cart fails' });
});

test('a commit is not skipped if the release with its folder was taken back', () => {
  const world = worldWithTwoReleases();
  const change = (fields) => {
    world.source = withAttempt(world.source, world.source.count, (one) => ({ ...one, ...fields }));
  };

  change({ tree: 'same' });
  world.push();
  world.pass();
  expect(world.last.unchangedTree).toBe('same');
  change({ state: 'unchanged', tree: 'same' });

  const rollout = { to: 1, phase: 'live', undone: { release: 2, reason: '/cart fails' } };
  world.apps.set('shop', { ...world.apps.get('shop'), live: 1, rollout });
  world.push();
  world.pass();
  expect(world.last).toMatchObject({ state: 'building', unchangedTree: undefined });
});

test('a failed preview keeps its place', () => {
  const world = worldWithTwoReleases();
  for (const pull of [1, 2, 3]) world.openPull(pull);
  world.pass();

  for (const { number } of world.source.pulls.flatMap(({ attempts }) => attempts))
    world.source = withAttempt(world.source, number, (one) => ({ ...one, state: 'failed' }));
  world.pass();

  expect(world.source.pulls.map(({ attempts }) => attempts.length)).toEqual([1, 1, 0]);
});

test.each([
  ['by a stop is deployed after the start', { isPostponed: true }, () => undefined, 'c2'],
  ['by an operator during a stop is not repeated', {}, () => undefined, 'c1'],
  ['by a stop does not end a later rollback', { isPostponed: true }, (world) => world.rollBack(1), 'c0'],
])('SOURCE-2: a build that is cancelled %s', (_name, cancellation, meanwhile, live) => {
  const world = worldWithTwoReleases();
  const setStopped = (isStopped) => world.apps.set('shop', { ...world.apps.get('shop'), isStopped });

  world.push();
  world.pass();
  world.turns.set(world.last.turn, { kind: 'cancelled', problem: 'user a ended it', ...cancellation });
  setStopped(true);
  world.settle();
  expect(world.liveCommitOf()).toBe('c1');

  meanwhile(world);
  setStopped(false);
  world.settle();
  expect(world.liveCommitOf()).toBe(live);
});

test('SOURCE-2: a build that a removal has cancelled does not replace a later deployment by hand', () => {
  const world = worldWithTwoReleases();
  world.push();
  world.pass();
  world.remove();
  world.pass();

  world.deploy('shop', { hash: 'own' });
  world.settle();
  expect(world.liveCommitOf()).toBe('own');
});

test.each([
  ['during its first build', () => undefined],
  [
    'after its first build has failed',
    (world) => {
      world.killPeer();
      world.source = withAttempt(world.source, 1, (attempt) => ({ ...attempt, state: 'failed' }));
      world.pass();
    },
  ],
])('SOURCE-3: an application that is removed %s stays away until it is restored', (_name, before) => {
  const world = new World();
  world.pass();
  world.apps.set('shop', newApp('shop'));
  before(world);

  world.remove();
  world.settle();
  world.push();
  world.settle();
  expect(holdOf(world.source, world.states)).toBe('shop is removed');

  world.apps.set('shop', broughtBack(world.apps.get('shop'), 0));
  world.settle();
  expect(world.liveCommitOf()).toBe('c1');
});

test('a branch that is followed after a removal is deployed', () => {
  const world = new World();
  world.apps.set('shop', removed(newApp('shop'), 'user a', 0));
  world.settle();

  expect(world.liveCommitOf()).toBe('c0');
});
