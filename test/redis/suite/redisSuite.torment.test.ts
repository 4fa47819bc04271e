import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Processes, portOf } from '../../fixtures/peers/processes.ts';
import { sized } from '../../fixtures/size.ts';
import { redisSource } from './debianSource.ts';
import { differences, leftOut } from './differences.ts';

const source = redisSource();
const types = readdirSync(join(source, 'tests/unit/type'))
  .filter((file) => file !== 'list-common.tcl')
  .map((file) => `type/${file.replace('.tcl', '')}`);
const others = 'expire keyspace scan multi protocol scripting functions pubsub sort bitops hyperloglog geo'.split(' ');
const units = sized({
  small: 'type/incr expire keyspace multi protocol functions pubsub'.split(' '),
  large: [...types, ...others],
});
let processes: Processes;

beforeAll(async () => {
  processes = await Processes.start(3);
  await processes.untilWhole();
});
afterAll(() => processes?.stop());

function runUnit(unit: string): Promise<string> {
  const words = [
    ...['tests/test_helper.tcl', '--host', '127.0.0.1', '--port', portOf(processes.peers[1].redis)],
    ...['--durable', '--ignore-encoding', '--ignore-digest', '--timeout', '900', '--single', `unit/${unit}`],
    ...['--tags', '-needs:debug -needs:repl -needs:save'],
    ...leftOut.flatMap((name) => ['--skiptest', name]),
  ];
  const options = { cwd: source, env: { ...process.env, TERM: 'dumb' }, maxBuffer: 2 ** 28 };
  return new Promise((done) => execFile('tclsh', words, options, (_error, output, errors) => done(output + errors)));
}

test('at most 27 tests differ', () => expect(Object.values(differences).flat().length).toBeLessThanOrEqual(27));

test.each(units)(
  "Redis' tests of %s pass, except those that are listed",
  async (unit) => {
    const output = await runUnit(unit);
    const [run] = output.split('\n!!! WARNING');
    const failed = [...run.matchAll(/^\[err\]: (.*?)(?: in tests\/\S+)?$/gm)].map(([, name]) => name);
    console.log(`${unit}: ${run.match(/^\[ok\]/gm)?.length ?? 0} passed, ${failed.length} failed`);
    expect(output, output.slice(-3_000)).toContain('The End');
    expect(output).not.toContain('[TIMEOUT]');
    const known = Object.values(differences).flat();
    expect(
      failed.filter((name) => !known.includes(name)),
      output.slice(run.length, run.length + 9_000),
    ).toEqual([]);
  },
  1_800_000,
);
