import { expect, test } from 'vitest';
import { parseAppFile } from '../appFile.ts';
import { planSchema } from '../planSchema.ts';

function read(fields: string, top = '') {
  const parsed = parseAppFile(`services:\n  web: { ${fields} }\n  db: { store: postgres }\n${top}`);
  if (!parsed.ok) throw new Error(parsed.error.map(({ line, text }) => `${line}: ${text}`).join());

  return planSchema.parse(parsed.value).services[0]!;
}

test('an image has words, ports and volumes', () => {
  expect(read(`image: forge:1, command: run 'a b', port: 3000, keep: [/data/], tcp: ["2222:22"]`)).toMatchObject({
    path: '/',
    instances: { max: 1 },
    publicPorts: [{ published: 2222, target: 22 }],
    container: { command: ['run', 'a b'], port: 3000, mounts: [{ name: 'web_data', target: '/data' }] },
  });
});

test('a process with a public port gets no HTTP requests', () => {
  expect(read('command: broker, tcp: 1883')).toMatchObject({ protocol: 'tcp', path: '' });
});

test.each([
  ['image: oci-archive:../a.tar', 'Invalid image'],
  ['image: a, keep: data', 'absolute paths'],
  ['image: a, command: a && b', 'sh -c'],
  ['dockerfile: Missing', 'Invalid dockerfile'],
  ['command: a, tcp: ["1:2"]', 'only the public port'],
  ['command: a, protocol: tcp, domains: example.org', 'does not speak HTTP'],
])('%s is refused', (fields, problem) => expect(() => read(fields)).toThrow(problem));

test('references are checked with the opt-in, and refused until the file chooses', () => {
  const fields = 'command: a, environment: { A: $PORT, B: $DB_HOST, C: pa$word }';

  expect(() => read(fields, 'references: true')).toThrow('2: Unknown variable DB_HOST');
  expect(read(`${fields}, depends_on: db, secrets: word`, 'references: true').references).toEqual([]);
  expect(() => read(fields)).toThrow(/web would get A as it is written.*references: true/);
  expect(read(fields, 'references: false').environment.A).toBe('$PORT');
  expect(read('command: a, environment: { C: pa$word }').environment.C).toBe('pa$word');
});

test('a client cannot set the fields that the peer derives', () => {
  const web = read('image: a');
  const sent = (change: object) => planSchema.safeParse({ services: [{ ...web, ...change }], jobs: [], prepare: '' });

  expect(sent({ keeper: 'db', unchangedSince: 1, login: { password: '' } }).data?.services).toEqual([web]);
  for (const change of [{ keep: 'data' }, { isolation: 'none' }, { container: { ...web.container, image: {} } }])
    expect(sent(change).success).toBe(false);
});
