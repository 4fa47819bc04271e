import { expect, test } from 'vitest';
import { service } from './service.ts';

test.each([
  [['--raeds', 'quorum'], /^No unit was made: unknown option '--raeds'/],
  [['--reads', 'qorum'], /^No unit was made: .*'qorum' is invalid/],
  [['quorum'], /^No unit was made: too many arguments/],
  [['--ca', 'ca.pem'], /^No unit was made: .* Use --ca \/.*ca\.pem\.$/],
  [['--reads', 'quorum', '--ca', '/ca.pem'], /^There is no peer/],
])('the options %j are checked before the folder', async (words, message) => {
  await expect(service(words, { data: '/no such folder' })).rejects.toThrow(message);
});
