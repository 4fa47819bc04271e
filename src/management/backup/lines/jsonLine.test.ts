import { describe, expect, test } from 'vitest';
import { bytesOfScore } from '../../../store/command/index.ts';
import { jsonLineOf, parseJsonLine, type Row } from './jsonLine.ts';

const parse = (line: string, encoding: 'utf8' | 'latin1' = 'utf8') => parseJsonLine(Buffer.from(line, encoding));

describe('a line of JSON for a key and its value', () => {
  test('has UTF-8 as text and other bytes in base64', () => {
    const row: Row = { key: Buffer.from('grün'), value: Buffer.from([0xff, 0]), expiresAtMs: 5 };
    expect(jsonLineOf(row)).toBe('{"key":"grün","value64":"/wA=","expiresAtMs":5}');
  });

  test('is parsed to the same bytes', () => {
    const some = ['', 'a "quoted" line\n', '\0', 'grün', '\ufeffmark', '\u2028'].map((text) => Buffer.from(text));
    const others = [[0xff], [0xc3], [0xed, 0xa0, 0x80], [0xf4, 0x90, 0x80, 0x80]].map((bytes) => Buffer.from(bytes));
    for (const bytes of [...some, ...others]) {
      const row: Row = { key: bytes, value: bytes, expiresAtMs: undefined };
      expect(parse(jsonLineOf(row))).toEqual({ ok: true, value: row });
    }
  });

  test('has elements of a set or a hash', () => {
    const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
    const row = (of: 'set' | 'hash', name: string, value = ''): Row => ({
      key: bytes('k'),
      of,
      at: 0,
      elements: [{ name: bytes(name), value: bytes(value) }],
      expiresAtMs: undefined,
    });
    expect(jsonLineOf(row('set', 'one'))).toBe('{"key":"k","set":["one"]}');
    expect(jsonLineOf(row('hash', 'one', '\xff'))).toBe('{"key":"k","hash64":[["b25l","/w=="]]}');
    for (const one of [row('set', ''), row('set', '\xff'), row('hash', 'a', 'b'), row('hash', '\xff', 'b')]) {
      expect(parse(jsonLineOf(one))).toEqual({ ok: true, value: one });
    }
  });

  test('has members of a sorted set with any score', () => {
    for (const [score, text] of [
      [1.5, '1.5'],
      [-Infinity, '-inf'],
      [Infinity, 'inf'],
      [1e21, '1e+21'],
    ] as const) {
      for (const name of [Buffer.from('one'), Buffer.from([0xff])]) {
        const elements = [{ name, value: Buffer.from(bytesOfScore(score)) }];
        const row: Row = { key: Buffer.from('k'), of: 'sortedSet', at: 0, elements, expiresAtMs: undefined };
        const [field, spelled] = name[0] === 0xff ? ['sortedSet64', '/w=='] : ['sortedSet', 'one'];
        expect(jsonLineOf(row)).toBe(`{"key":"k","${field}":[["${spelled}","${text}"]]}`);
        expect(parse(jsonLineOf(row))).toEqual({ ok: true, value: row });
      }
    }
  });

  test('has the index of the first element of a list', () => {
    const element = { name: Buffer.from(''), value: Buffer.from('one') };
    const row: Row = { key: Buffer.from('k'), of: 'list', at: 1_000, elements: [element], expiresAtMs: undefined };
    expect(jsonLineOf(row)).toBe('{"key":"k","list":["one"],"at":1000}');
    expect(parse(jsonLineOf(row))).toEqual({ ok: true, value: row });
  });

  test.each([
    ['{"key":"a","list":["b"],"at":-1}', 'at must be the index of the first element of a list'],
    ['{"key":"a","set":[]}', 'set is empty'],
    ['{"key":"a","hash64":[["*","b"]]}', 'hash64 must be a list of pairs of a field and a value in base64'],
    ['{"key":"a","sortedSet":[["b","x"]]}', 'sortedSet must be a list of pairs of a member and a score'],
    ['{"key":"a","set":["b"],"value":"c"}', 'it has both set and value'],
    ['{', 'it is not valid JSON'],
    ['[]', 'it is not a JSON object'],
    ['{"key":"a"}', 'it needs either value or value64'],
    ['{"key":"a","value":"b","value64":""}', 'it needs either value or value64'],
    ['{"key":1,"value":"b"}', 'key must be a string'],
    ['{"key":"a","value64":"*"}', 'value64 is not valid base64'],
    ['{"key":"a","value":"b","expiresAtMs":1.5}', 'expiresAtMs must be a whole number'],
    ['{"key":"a","value":"b","expiresAtMs":1900000000}', 'looks like seconds: write 1900000000000'],
    ['{"key":"a","value":"b","expiresAtMs":0}', 'leave it out if the key does not expire'],
    ['{"key":"a","value":{"id":12345678901234567890}}', 'write it in quotes'],
    [`{"key":"a","value":${'['.repeat(2_000)}${']'.repeat(2_000)}}`, 'more than 1000 levels'],
    ['{"key":"a","value":"b","ttl":1}', 'there is no field ttl'],
    [JSON.stringify({ key: 'k'.repeat(66_561), value: '' }), 'its key has 66561 bytes, more than the maximum of 66560'],
    [
      JSON.stringify({ key: '\0'.repeat(900), set: ['e'.repeat(20)] }),
      'the key and the element "eeeeeeeeeeeeeeee"... are',
    ],
    ['{"key":"\\ud800","value":"b"}', 'key is not valid Unicode: use key64'],
    ['{"key":"a","list":["\\ud800"]}', 'list must be a list of values'],
  ])('is rejected with an explanation: %#', (line, words) => {
    const parsed = parse(line);
    expect(parsed.ok).toBe(false);
    expect(parsed.ok ? '' : parsed.error).toContain(words);
  });

  test('is rejected if it is not UTF-8, because two keys could become one', () => {
    const parsed = parse('{"key":"café","value":"b"}', 'latin1');
    expect(parsed).toEqual({ ok: false, error: expect.stringMatching(/^it is not UTF-8\..* iconv -f/) });
  });

  test.each([
    ['{"key":"a","value":3}', '{"key":"a","value":"3"}'],
    ['{"key":"a","value":true}', '{"key":"a","value":"true"}'],
    ['{"key":"a","value":null,"expiresAtMs":null}', '{"key":"a","value":"null"}'],
    ['{"key":"a","value":{"b":[1, "c"]}}', '{"key":"a","value":"{\\"b\\":[1,\\"c\\"]}"}'],
    ['{"key":"a","value":"","expiresAtMs":"1900000000000"}', '{"key":"a","value":"","expiresAtMs":1900000000000}'],
    ['{"key":"a","set":[1]}', '{"key":"a","set":["1"]}'],
    ['{"key":"a","hash":{"b":1}}', '{"key":"a","hash":[["b","1"]]}'],
    ['{"key":"a","sortedSet":[["b",1.5]]}', '{"key":"a","sortedSet":[["b","1.5"]]}'],
  ])('has other values than strings as their JSON text: %s', (line, spelled) => {
    const parsed = parse(line);
    expect(parsed.ok ? jsonLineOf(parsed.value) : parsed.error).toBe(spelled);
  });
});
