import { expect, test } from 'vitest';
import { guessesMax, pendingHashesMax } from './limits.ts';
import { PasswordCheck } from './passwordCheck.ts';

const password = 'grün:tee';
/** From `openssl passwd -apr1`, and from the `crypt` of libxcrypt. */
const apr1 = '$apr1$Qx7.tR2a$0cyjA5i2UrS236mXkaJo91';
const bcrypt = '$2y$05$abcdefghijklmnopqrstuuDsb8u2.M3Dg5e4uYYnE3zd1spQBb8Ba';
const alice = [{ name: 'alice', hash: bcrypt }];

function checker(logins = alice) {
  const check = new PasswordCheck();

  return (given: string, client = 'a', name = 'alice') => check.verdictOn({ name, password: given }, logins, client);
}

test.each([{ hash: apr1 }, { hash: bcrypt }, { secret: bcrypt }, { secret: password }])(
  '%j admits only its user with the password',
  async (form) => {
    const verdictOn = checker([{ name: 'alice', ...form }]);

    expect(await verdictOn(password)).toEqual({ kind: 'valid' });
    expect(await verdictOn(password, 'a', 'bob')).toEqual({ kind: 'invalid' });
    for (const other of ['', 'grün', apr1, bcrypt]) expect(await verdictOn(other)).toEqual({ kind: 'invalid' });
  },
);

test('a hash of an unsupported kind is no password, and without users no login is valid', async () => {
  const secret = bcrypt.replace('$05$', () => '$31$');

  expect(await checker([{ name: 'alice', secret }])(secret)).toEqual({ kind: 'invalid' });
  expect(await checker([])(password)).toEqual({ kind: 'invalid' });
});

test('a login is hashed once, and a repeated invalid one counts once', async () => {
  const verdictOn = checker();
  const first = verdictOn(password);
  expect(verdictOn(password)).toBe(first);
  await first;

  for (let i = 0; i < 2 * guessesMax; i++) expect(await verdictOn('outdated')).toEqual({ kind: 'invalid' });
  expect(verdictOn(password)).toEqual({ kind: 'valid' });
});

test('a client that guesses learns nothing more, also about a known login', async () => {
  const verdictOn = checker();
  await verdictOn(password, 'b');
  await Promise.all(Array.from({ length: guessesMax }, (_, i) => verdictOn(`guess ${i}`)));

  expect(verdictOn(password)).toMatchObject({ kind: 'limited' });
  expect(verdictOn(password, 'b')).toEqual({ kind: 'valid' });
});

test('many logins at once from one address pass if they are valid, and are limited if they are not', async () => {
  const logins = Array.from({ length: 3 * guessesMax }, (_, i) => ({ name: `user ${i}`, hash: apr1 }));
  const verdictOn = checker(logins);
  const kindsOf = async (given) =>
    (await Promise.all(logins.map(({ name }) => verdictOn(given, 'a', name)))).map(({ kind }) => kind);

  expect(new Set(await kindsOf(password))).toEqual(new Set(['valid']));
  expect((await kindsOf('guess')).filter((kind) => kind === 'limited')).toHaveLength(2 * guessesMax);
});

test('many clients fill a bounded queue, and a known login passes it', async () => {
  const verdictOn = checker();
  await verdictOn(password);
  const queued = Array.from({ length: pendingHashesMax }, (_, i) => verdictOn(`guess ${i}`, `client ${i}`));

  expect(verdictOn('one more')).toEqual({ kind: 'busy' });
  expect(verdictOn(password)).toEqual({ kind: 'valid' });
  await Promise.all(queued);
  expect(await verdictOn('one more')).toEqual({ kind: 'invalid' });
});

test('a changed password ends the known login', async () => {
  const check = new PasswordCheck();
  const verdictWith = (secret: string) => check.verdictOn({ name: 'a', password }, [{ name: 'a', secret }], 'a');

  expect([verdictWith(password), verdictWith('new')]).toEqual([{ kind: 'valid' }, { kind: 'invalid' }]);
});
