import { expect, test } from 'vitest';
import { answerOf, ask, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { failure, success } from '../../../foundation/base/index.ts';
import { attribute, component, state, upgrade, wholeNumber } from '../../../foundation/component/index.ts';
import { AppInstance } from './appInstance.ts';
import type { LoopProgram } from './loopRunner.ts';
import {
  attributeKey,
  componentKey,
  decisionPrefix,
  jsonIn,
  putJson,
  readAll,
  requestKey,
  responseKey,
} from './records.ts';

/** Instances of an application on a simulated peer, with the real intervals. */
function setUp() {
  const system = servingSystem(1, 1);
  let ids = 0;
  const start = (name: string) => {
    const process = { resumeMs: 0 };
    const whenAwake = (run: () => void): void =>
      process.resumeMs > system.nowMs ? system.after(process.resumeMs - system.nowMs, () => whenAwake(run)) : run();
    const after = (delayMs: number, run: () => void) => {
      let isCancelled = false;
      system.after(delayMs, () => whenAwake(() => isCancelled || run()));
      return () => void (isCancelled = true);
    };
    const commits = { areRefused: false, refused: 0 };
    const call = (command, done) =>
      after(1, () => {
        if (!commits.areRefused || command.kind !== 'transaction')
          return system.ask(command, 5_000, (reply) => whenAwake(() => done(reply.answer)));
        commits.refused++;
        done(undefined);
      });
    const instance = new AppInstance(
      {
        nowMs: () => system.nowMs,
        steadyMs: () => system.nowMs,
        uniqueText: () => `${++ids}`,
        after,
        call,
        onError() {},
      },
      name,
    );
    instance.open();
    return { instance, after, commits, stall: (ms: number) => void (process.resumeMs = system.nowMs + ms) };
  };
  const valuesAt = (prefix: string) => answerOf(ask(system, readAll(prefix))).rows.map(({ value }) => jsonIn(value));
  const history = () => valuesAt(decisionPrefix).sort((a, b) => a.number - b.number);
  const write = (key: string, value: unknown) => ask(system, putJson(key, value));
  return { system, start, valuesAt, history, write, pass: (ms: number) => system.universe.runFor(ms) };
}

function counter(after, more: Partial<LoopProgram> = {}): LoopProgram {
  const rules = { everyMs: 1_000, initial: 0, safe: -1, decide: (_, output) => output + 1, act: () => {} };
  return { type: 'counter', rules, measure: (done) => after(1, () => done(success(1))), ...more };
}

test('a loop moves within 12 s after its holder has died, and within 2 s after it has closed', () => {
  const { system, start, history, pass } = setUp();
  const processes = new Map(['a', 'b', 'c'].map((name) => [name, start(name)]));
  for (const { instance, after } of processes.values()) instance.runLoop('count', counter(after));
  pass(3_000);
  const gapAfter = (end: (process) => void): number => {
    const { by, number } = history().at(-1);
    const endedMs = system.nowMs;
    end(processes.get(by));
    pass(13_000);
    return history().find((one) => one.number > number && one.by !== by).atMs - endedMs;
  };
  expect(gapAfter(({ stall }) => stall(1e9))).toBeLessThan(12_000);
  expect(gapAfter(({ instance }) => instance.close(() => {}))).toBeLessThan(2_000);
  expect(history().every(({ number, output }) => number === output)).toBe(true);
});

test('the only instance commits nothing that it measured before a long stall, and takes a new token', () => {
  const { start, valuesAt, history, pass } = setUp();
  const { instance, after, stall } = start('a');
  const rules = { everyMs: 1_000, initial: 0, decide: (measured) => measured, act: () => {} };
  let measurements = 0;
  // The stall begins when the commit of the third measurement is on its way.
  const measure = (done) =>
    after(1, () => {
      done(success(++measurements));
      if (measurements === 3) stall(30_000);
    });
  instance.runLoop('count', { type: 'counter', rules, measure });
  pass(36_500);
  expect(
    history()
      .slice(0, 3)
      .map(({ output }) => output),
  ).toEqual([1, 2, 4]);
  expect(valuesAt(componentKey('count'))).toMatchObject([{ token: 2 }]);
});

test('instances share the loops, and an effect runs for each output and again after a takeover', () => {
  const { start, valuesAt, pass } = setUp();
  const effects: string[] = [];
  const processes = ['a', 'b'].map(start);
  pass(1_000);
  for (const { instance, after } of processes) {
    const rules = { everyMs: 1_000, initial: 0, decide: () => 7, act: () => {} };
    const effect = (output, token) => (done) => {
      effects.push(`${output} ${token}`);
      return after(1, () => done(success(undefined)));
    };
    for (let i = 0; i < 4; i++) instance.runLoop(`l${i}`, counter(after, { rules, effect }));
    pass(200);
  }
  pass(3_000);
  expect(valuesAt(componentKey('')).map(({ holder }) => holder[0])).toEqual(['a', 'a', 'b', 'b']);
  processes[0]!.instance.close(() => {});
  pass(3_000);
  expect(effects).toEqual([...Array(4).fill('7 1'), '7 2', '7 2']);
});

test('a hold, a measurement that never ends and a failing effect each lead to the safe output', () => {
  const { start, valuesAt, history, write, pass } = setUp();
  const { instance, after } = start('a');
  const effect = (output) => (done) => after(1, () => done(output === 1 ? failure('refused') : success(undefined)));
  instance.runLoop('held', counter(after, { rules: { ...counter(after).rules, everyMs: 60_000 } }));
  instance.runLoop('slow', counter(after, { measure: () => () => {} }));
  instance.runLoop('sink', counter(after, { effect }));
  pass(2_000);
  write(componentKey('held'), { ...valuesAt(componentKey('held'))[0], isHeld: true });
  pass(10_000);
  expect(history().map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      'held: 1 -> -1, the loop is held',
      'slow: 0 -> -1, measure took more than 10000 ms',
      'sink: 1 -> -1, effect failed: refused',
    ]),
  );
});

test('a refused commit, a hold and its end do not wait for the next period', () => {
  const { start, valuesAt, history, write, pass } = setUp();
  const { instance, after, commits } = start('a');
  const hold = (isHeld: boolean) => write(componentKey('daily'), { ...valuesAt(componentKey('daily'))[0], isHeld });
  const outputs = () => history().map(({ output }) => output);
  instance.runLoop('daily', counter(after, { rules: { ...counter(after).rules, everyMs: 86_400_000 } }));
  pass(2_000);
  commits.areRefused = true;
  hold(true);
  pass(2_000);
  commits.areRefused = false;
  pass(2_000);
  expect(outputs()).toEqual([1, -1]);
  hold(false);
  pass(2_000);
  expect(outputs()).toEqual([1, -1, 0]);
});

test('a takeover that is refused again and again is retried with a pause', () => {
  const { start, pass } = setUp();
  const { instance, after, commits } = start('a');
  commits.areRefused = true;
  instance.runLoop('count', counter(after));
  pass(3_000);
  expect(commits.refused).toBeGreaterThan(5);
  expect(commits.refused).toBeLessThan(70);
});

test('an async decide is a failure of the loop, and its rejection is handled', () => {
  const { start, history, pass } = setUp();
  const { instance, after } = start('a');
  const decide = () => Promise.reject(new Error('bug'));
  instance.runLoop('l', counter(after, { rules: { ...counter(after).rules, decide } }));
  pass(2_000);
  expect(history()).toMatchObject([{ output: -1, text: expect.stringContaining('decide must not be async') }]);
});

test('a thrown error that is a plain object is shown by its message', () => {
  const { start, history, pass } = setUp();
  const { instance, after } = start('a');
  const decide = () => {
    throw { kind: 'unavailable', message: 'no leader' };
  };
  instance.runLoop('l', counter(after, { rules: { ...counter(after).rules, decide } }));
  pass(2_000);
  expect(history()).toMatchObject([{ text: 'l: 0 -> -1, decide failed: no leader' }]);
});

test.each(['pump.1', '7', '203.0.113.7'])('an attribute that is set for the name %s is stored', (name) => {
  const { start, valuesAt, write, pass } = setUp();
  const { instance, after } = start('a');
  const attributes = { 'step.max': attribute(wholeNumber(), 3), step: attribute(wholeNumber(), 3) };
  instance.runLoop(name, counter(after, { rules: { ...counter(after).rules, attributes } }));
  pass(2_000);
  write(requestKey('1'), { path: '/*/@*', value: '7' });
  pass(1_000);
  expect(valuesAt(attributeKey(`${name}/@step`))).toEqual([7, 7]);
});

/** Versions of a component that adds `step` when it starts, and keeps its state. */
function versions(seen: unknown[]) {
  const define = (version: number, initial, add, more = {}) =>
    component('meter', {
      version,
      attributes: { step: attribute(wholeNumber({ max: 9 }), 1) },
      ...more,
      setup: (context) => {
        let kept = initial;
        context.onStart(() => {
          seen.push((kept = add(kept, context.attributes.step)));
          context.keepState();
        });
        return state({ dump: () => kept, load: (given) => void (kept = given) });
      },
    });
  const v1 = define(1, 0, (count, step) => count + step);
  const next = (up, down?) => define(2, {}, ({ count }) => ({ count: count + 1 }), { upgrade: upgrade(v1, up, down) });
  return { v1, next, define };
}

function release({ start, pass }, definition): string | undefined {
  const { instance } = start('a');
  let problem: string | undefined;
  instance.runComponent('m', { definition, init: undefined }, (reason) => (problem = reason));
  pass(2_000);
  instance.close(() => {});
  pass(1_000);
  return problem;
}

test('a component keeps its state through a release and a rollback, and a failing conversion does not start', () => {
  const app = setUp();
  const seen = [];
  const { v1, next, define } = versions(seen);
  const v2 = next(
    (count) => ({ count }),
    ({ count }) => count,
  );
  const broken = next(() => JSON.parse('{'));
  const problems = [v1, v1, broken, define(3, 0, Number), v2, v1].map((definition) => release(app, definition));
  expect(seen).toEqual([1, 2, { count: 3 }, 4]);
  expect(problems.filter(Boolean)).toEqual([
    expect.stringMatching(/^loading the state of version 1 failed: .*JSON/),
    'no upgrade leads from meter 1 to meter 3',
  ]);
});

test('without a way down the old release runs, but leaves the component and its state alone', () => {
  const app = setUp();
  const seen = [];
  const { v1, next } = versions(seen);
  const v2 = next((count) => ({ count }));
  expect([v1, v2, v1, v2].map((definition) => release(app, definition))).toEqual(Array(4).fill(undefined));
  expect(seen).toEqual([1, { count: 2 }, { count: 3 }]);
  expect(app.history().map(({ text }) => text)).toContain('m: it does not start: meter 2 has no way down to meter 1');
});

test('a component that fails starts again from its kept state, and a state above the limit is reported', () => {
  const app = setUp();
  const seen = [];
  const { instance } = app.start('a');
  const faulty = component('faulty', {
    setup: (context) => {
      let text = '';
      context.onStart(() => {
        seen.push((text += 'x').length);
        if (text.length === 3) text = 'x'.repeat(1_100_000);
        context.keepState();
        if (text.length < 3) throw new Error('bug');
      });
      return state({ dump: () => text, load: (given) => void (text = given) });
    },
  });
  instance.runComponent('f', { definition: faulty, init: undefined }, () => {});
  app.pass(10_000);
  expect(seen).toEqual([1, 2, 3]);
  expect(app.history().map(({ text }) => text)).toEqual([
    'f: starts as faulty 1',
    'f: it failed and starts again: bug',
    expect.stringMatching(/^f: is not saved: its state has 11\d+ bytes, and the limit is 1048576$/),
  ]);
});

test('a query finds loops and components, and an attribute that it sets is checked and outlives the instance', () => {
  const app = setUp();
  const seen = [];
  const { instance, after } = app.start('a');
  const attributes = { step: attribute(wholeNumber(), 3) };
  instance.runLoop('l', counter(after, { rules: { ...counter(after).rules, attributes } }));
  instance.runComponent('m', { definition: versions(seen).v1, init: undefined }, () => {});
  app.pass(2_000);
  let ids = 0;
  const query = (path: string, value?: string) => {
    app.write(requestKey(`${++ids}`), { path, value });
    app.pass(1_000);
    return app.valuesAt(responseKey(`${ids}`, ''))[0];
  };
  expect(query('//*[@step>2]')).toMatchObject({ found: 1, nodes: [{ path: 'l', type: 'counter 1' }] });
  expect(query('m/@step', '10')).toMatchObject({ found: 0, error: expect.stringContaining('up to 9') });
  expect(query('//*[@step<5]/@step', '7')).toMatchObject({ found: 2 });
  expect(query('/*').nodes.map(({ attributes }) => attributes)).toEqual([{ step: 7 }, { step: 7 }]);
  instance.close(() => {});
  release(app, versions(seen).v1);
  app.write(attributeKey('m/@step'), 2);
  release(app, versions(seen).v1);
  expect(seen).toEqual([1, 8, 10]);
});
