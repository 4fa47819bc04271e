import { formatAddress } from '../../../foundation/base/index.ts';
import { mailAccessOf, mailFaultIn } from '../index.ts';
import { urlLengthMax } from './limits.ts';
import type { Notation } from './notation.ts';

export const mailAddress: Notation = {
  allowed: 'smtp://USER:PASSWORD@HOST:PORT?to=ADDRESS,ADDRESS&from=ADDRESS, or smtps://, with a percent-encoded login',
  parse: (text) => (text.length <= urlLengthMax && URL.canParse(text) && mailAccessOf(text) ? text : undefined),
  print: String,
  guess: () => undefined,
  fault: mailFaultIn,
  masked: withoutSecrets,
};

/** Any part of an invalid address may be its password. */
function withoutSecrets(text: string): string {
  const access = text.length <= urlLengthMax ? mailAccessOf(text) : undefined;

  return access === undefined ? '(hidden)' : `${access.scheme}://(hidden)@${formatAddress(access)}`;
}
