import childProcess from 'node:child_process';
import nodeCrypto from 'node:crypto';
import dgram from 'node:dgram';
import fs from 'node:fs';
import net from 'node:net';

/** Reports what was used, and the function of the trap, because the stack is read from its caller on. */
export type Report = (what: string, trap: (...words: never[]) => unknown) => void;

/** A replacement that can be put in place and removed again. */
export interface Trap {
  set(): void;
  putBack(): void;
}

/** A function to trap: its name in reports, the object that holds it, and its name there. */
type Place = readonly [label: string, holder: object, name: string];

/** Classes that are nondeterministic only without arguments. A date made from numbers is plain arithmetic. */
const harmlessWithWords = new Set<unknown>([Date]);

/** Traps for all nondeterministic functions that can be replaced from within JavaScript. They are not active yet. */
export function trapsOf(report: Report): Trap[] {
  return [...globals(), ...moduleFunctions()].map((place) => trapFor(place, report));
}

function globals(): Place[] {
  const of = (label: string, holder: object, names: readonly string[]): Place[] =>
    names.map((name) => [label === '' ? name : `${label}.${name}`, holder, name]);
  return [
    ...of('Date', Date, ['now']),
    ...of('Temporal.Now', Temporal.Now, Object.getOwnPropertyNames(Temporal.Now)),
    ...of('Math', Math, ['random']),
    ...of('performance', performance, ['now']),
    ...of('crypto', globalThis.crypto, ['randomUUID', 'getRandomValues']),
    ...of('process.hrtime', process.hrtime, ['bigint']),
    ...of('process', process, ['hrtime', 'nextTick', 'uptime', 'cpuUsage', 'memoryUsage']),
    ...of('', globalThis, ['Date', 'WeakRef', 'FinalizationRegistry', 'fetch']),
    ...of('', globalThis, ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask']),
  ];
}

/**
 * Modules like `node:fs` are nondeterministic as a whole, so all their functions are trapped. Of `node:crypto` only
 * some are.
 */
function moduleFunctions(): Place[] {
  const whole = { 'node:fs': fs, 'node:net': net, 'node:dgram': dgram, 'node:child_process': childProcess };
  const places = Object.entries(whole).flatMap(([label, holder]) =>
    Object.keys(holder)
      .filter((name) => /^[a-z]/.test(name) && isFunction(holder, name))
      .map((name): Place => [`${label}.${name}`, holder, name]),
  );
  const random = ['randomUUID', 'randomBytes', 'randomInt', 'randomFillSync'];
  return [...places, ...random.map((name): Place => [`node:crypto.${name}`, nodeCrypto, name])];
}

function isFunction(holder: object, name: string): boolean {
  return typeof Object.getOwnPropertyDescriptor(holder, name)?.value === 'function';
}

/** The replacement reports each call and then calls the original. */
function trapFor([what, holder, name]: Place, report: Report): Trap {
  const original: unknown = Reflect.get(holder, name);
  const value: unknown = new Proxy(original as new (...words: unknown[]) => object, {
    apply: function apply(target, self, words): unknown {
      report(what, apply);
      return Reflect.apply(target, self, words);
    },
    construct: function construct(target, words, newTarget): object {
      if (words.length === 0 || !harmlessWithWords.has(original)) report(`new ${what}`, construct);
      return Reflect.construct(target, words, newTarget) as object;
    },
  });
  const before = Object.getOwnPropertyDescriptor(holder, name);
  return {
    set: () => void Object.defineProperty(holder, name, { ...before, value, configurable: true }),
    // An inherited function becomes visible again.
    putBack: () => {
      if (before === undefined) Reflect.deleteProperty(holder, name);
      else Object.defineProperty(holder, name, before);
    },
  };
}
