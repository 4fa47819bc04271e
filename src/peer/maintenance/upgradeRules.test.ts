import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { Steadiness } from './steadiness.ts';
import { entryOf, withFailure, withoutPeers, withState } from './upgradeRecord.ts';
import { nextStep } from './upgradeRules.ts';

const tickMs = 5_000;
const begun = (names = 'abc') => ({
  id: 'u',
  hash: 'new',
  phase: 'running',
  peers: [...names].map((name) => ({ name, state: 'waiting' })),
});

/** Peers whose steps interleave, and which can be killed between a write to the disk and one to the record. */
class Model {
  record = begun();
  peers = this.record.peers.map(({ name }) => ({ name, health: new Steadiness() }));
  nowMs = 0;
  isLevelRaised = false;

  *steps(peer, isCutOff, problem) {
    peer.health.observe(peer.running && (isCutOff ? 'no store' : problem), this.nowMs);
    const step = nextStep(isCutOff ? 'unreadable' : this.record, { ...peer, stalledMs: 0 });
    yield;

    if (step.kind === 'install') peer.trial = { upgradeId: 'u' };
    if (step.kind === 'confirm') peer.committed = peer.running;
    if (step.kind === 'revert') peer.committed = undefined;
    if (step.kind === 'finish') peer.trial = undefined;
    yield;

    const state = step.state ?? { install: 'installed', confirm: 'confirmed', restart: 'restarting' }[step.kind];
    if (state) this.record = withState(this.record, peer.name, state);
    if (step.kind === 'fail') this.record = withFailure(this.record, step.reason);
    const mayRestart = step.kind === 'restart' && entryOf(this.record, peer.name).state === 'restarting';
    yield;

    if (mayRestart) this.start(peer, 'new');
    if (step.kind === 'revert') this.start(peer, undefined);
  }

  start(peer, running) {
    Object.assign(peer, { running, health: new Steadiness(), pending: undefined });
  }

  violation() {
    const states = this.record.peers.map(({ state }) => state);
    const restarting = states.filter((state) => state === 'restarting').length;
    const areAll = (version) => this.peers.every((peer) => peer.running === version && peer.committed === version);

    this.isLevelRaised ||= this.peers.every(({ running }) => running) && this.peers.some(({ trial }) => !trial);
    if (restarting > (states.includes('waiting') ? 0 : 1)) return 'UP-4';
    if (this.record.phase === 'failed' && !areAll(undefined)) return 'UP-5';
    if (this.record.phase === 'done' && !areAll('new')) return 'UP-6';
    return this.isLevelRaised && !areAll('new') ? 'UP-7' : undefined;
  }
}

function run(seed, fault) {
  const random = new Random(seed);
  const model = new Model();
  const victim = random.pick(model.peers);
  const faultTick = random.between(0, 250);

  for (let tick = 0; tick < 1_500; tick++, model.nowMs += tickMs) {
    if (tick === faultTick && fault === 'cancel') model.record = withFailure(model.record, 'cancelled');
    if (fault === 'kill' && tick >= faultTick && tick < faultTick + 40 && random.chance(0.1)) {
      const killed = random.pick(model.peers);
      model.start(killed, killed.committed);
    }

    const peer = random.pick(model.peers);
    const isCutOff = fault === 'cut' && peer === victim && tick >= faultTick && tick < faultTick + 200;
    peer.pending ??= model.steps(peer, isCutOff, fault === 'bug' && peer === victim ? 'a bug' : undefined);
    if (peer.pending.next().done) peer.pending = undefined;

    const violation = model.violation();
    if (violation) return `${violation} with seed ${seed}`;
  }

  return model.peers.some(({ trial }) => trial) ? `no end with seed ${seed}` : model.record.phase;
}

test.for([
  ['none', ['done']],
  ['bug', ['failed']],
  ['kill', ['done', 'failed']],
  ['cut', ['done', 'failed']],
  ['cancel', ['done', 'failed']],
])('with the fault %s, all peers end on one version', ([fault, outcomes]) => {
  const found = new Set(Array.from({ length: 150 }, (_, seed) => run(seed, fault)));

  expect([...found].sort()).toEqual(outcomes);
});

test('an upgrade that stands still is reverted, and names the peer', () => {
  const upgrade = withState(begun('ab'), 'a', 'installed');

  expect(nextStep(upgrade, { name: 'a', stalledMs: 2e6 }).reason).toMatch(/peer b made no progress.*does not answer/);
});

test('a new peer takes part, and one that is gone for good does not', () => {
  expect(nextStep(begun('ab'), { name: 'c' })).toEqual({ kind: 'mark', state: 'waiting' });
  expect(withState(begun('ab'), 'c', 'waiting')).toEqual(begun('abc'));
  expect(withoutPeers(withState(begun('ab'), 'a', 'confirmed'), ['b']).phase).toBe('done');
});
