import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mailAccessOf, mailFaultIn } from './mailSettings.ts';

const query = 'to=ops@example.org,ada+alerts@example.org&from=selfman@example.org';

test('the address names the server, the login and the mailboxes', () => {
  expect(mailAccessOf(`smtp://ada@example.org:a%2Fb:c@mail.example.org?${query}`)).toEqual({
    scheme: 'smtp',
    host: 'mail.example.org',
    port: 587,
    login: { user: 'ada@example.org', password: 'a/b:c' },
    from: 'selfman@example.org',
    to: ['ops@example.org', 'ada+alerts@example.org'],
  });
  expect(mailAccessOf('smtps://[2001:db8::1]/?from=a@example.org&to=b%40example.org')).toMatchObject({
    host: '2001:db8::1',
    port: 465,
    login: undefined,
    to: ['b@example.org'],
  });
});

test.each([
  'smtp://example.org',
  'smtp://example.org?to=a@example.org',
  `smtp://ada@example.org?${query}`,
  `smtp://ada:100%@example.org?${query}`,
  `smtp://example.org:65536?${query}`,
  `smtp://example.org?${query}&ignoreTLS=true`,
  `smtp://example.org?${query}%0D%0ABcc:eve@example.org`,
  `smtp://example.org?from=a@example.org&to=${Array(21).fill('b@example.org')}`,
])('%s is invalid', (text) => {
  expect(mailAccessOf(text)).toBeUndefined();
});

test.each([
  ['smtp://example.org?to=a@example.org', 'lacks from='],
  ['smtp://example.org?to=a@example.org, b@example.org&from=c@example.org', 'a space'],
  [`smtp://example.org?to=a@example.org&${query}`, 'one to='],
  [`smtp://ada:a/b@example.org?${query}`, '%2F'],
])('the fault of %s is named', (text, fault) => {
  expect(mailFaultIn(text)).toContain(fault);
});

test('any encoded login arrives unchanged, and no mailbox has a character that ends a command or a header', async () => {
  const text = fc.string({ unit: 'binary', minLength: 1 });
  const property = fc.property(
    text,
    text,
    fc.string({ unit: 'binary-ascii', maxLength: 3 }),
    (user, password, more) => {
      const server = `smtp://${encodeURIComponent(user)}:${encodeURIComponent(password)}@example.org`;

      expect(mailAccessOf(`${server}?${query}`).login).toEqual({ user, password });
      expect(mailAccessOf(`${server}?${query}${encodeURIComponent(more)}`)?.from ?? '').not.toMatch(/[^!-~]|[<>,]/);
    },
  );

  await fc.assert(property, { seed: 106 });
});
