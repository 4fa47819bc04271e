import { expect, test } from 'vitest';
import { loginCodes, loginFailure } from './loginFailure.ts';

const route = { destination: 'ada@a.example.org', port: 2222 };

test.each([
  [loginCodes.ssh, 'Host key verification failed.\r\n', /compare the fingerprint: ssh -p 2222 ada@a.example.org$/],
  [loginCodes.ssh, 'ada@a.example.org: Permission denied (publickey).\r\n', /\(publickey\)\. Check the user/],
  [loginCodes.ssh, 'ssh: connect to host a port 2222: Connection refused\r\n', /Connection refused\. Check that/],
  [loginCodes.ssh, '', /the connection has ended/],
  [loginCodes.otherUser, '', /does not let root log in/],
  [loginCodes.sudoRefuses, '', /NOPASSWD/],
])('exit code %i with %j is explained', (code, errors, explanation) => {
  expect(loginFailure(route, code, errors)).toMatch(explanation);
});

test('the failure of a script is no failure of the login', () => {
  expect(loginFailure(route, 1, 'rm: Permission denied')).toBeUndefined();
});
