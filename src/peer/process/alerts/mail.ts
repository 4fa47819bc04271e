import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { isLoopback } from '../../../foundation/base/index.ts';
import type { MailAccess } from '../../../management/autopilot/index.ts';
import { type CallFailure, explanationOf } from './callFailure.ts';
import { mailLoginRetryMs, mailMsMax, mailResponseBytesMax, mailRetryMs, refusalTextMax } from './limits.ts';
import { MailComposer, SmtpConnection } from './nodemailer.ts';

interface Mail {
  readonly subject: string;
  readonly text: string;
}

/** An error of the library. It has `response` and `responseCode` if the server has refused a command. */
type SmtpError = NodeJS.ErrnoException & { readonly response?: string; readonly responseCode?: number };

/** By the code of an error. */
const reasons: Readonly<Record<string, string>> = {
  EAUTH: 'it refused the login',
  EENVELOPE: 'it refused the sender or all recipients',
  EMESSAGE: 'it refused the mail',
  ETLS: 'TLS failed',
  ESOCKET: 'the connection or TLS failed',
};

/** Returns undefined if the server has accepted the mail for all recipients. */
export async function sendMail(
  access: MailAccess,
  mail: Mail,
  stopping?: AbortSignal,
): Promise<CallFailure | undefined> {
  const message = await messageOf(access, mail);

  // The library has no time limit for the whole exchange, and would ask DNS before /etc/hosts.
  const socket = connect(access.port, access.host).on('error', () => undefined);
  const aborter = new AbortController();
  const abort = (): void => aborter.abort();
  const timer = setTimeout(abort, mailMsMax).unref();
  stopping?.addEventListener('abort', abort);

  try {
    await once(socket, 'connect', { signal: aborter.signal });

    const refused = await deliver(socket, access, message, aborter.signal);
    if (refused.length === 0) return undefined;
    return { reason: 'it refused some recipients', explanation: refused.join(', '), isPartial: true };
  } catch (error) {
    if (!aborter.signal.aborted) return failureOf(error as SmtpError, access);
    return { reason: `it did not answer within ${mailMsMax / 1_000} s`, retryAfterMs: mailRetryMs };
  } finally {
    clearTimeout(timer);
    stopping?.removeEventListener('abort', abort);
    socket.destroy();
  }
}

function messageOf({ from, to }: MailAccess, mail: Mail): Promise<Buffer> {
  const headers = { 'auto-submitted': 'auto-generated' };

  return new MailComposer({ from: { name: 'Selfman', address: from }, to: [...to], headers, ...mail })
    .compile()
    .build();
}

/** Returns the recipients that the server has refused. */
function deliver(socket: Socket, access: MailAccess, message: Buffer, signal: AbortSignal): Promise<readonly string[]> {
  const { scheme, host, login, from, to } = access;
  // A relay on this machine often has a self-signed certificate, or none.
  const needsTls = login !== undefined || scheme === 'smtps' || !isLoopback(socket.remoteAddress ?? '');
  const connection = new SmtpConnection({
    connection: socket,
    host,
    // Some relays refuse the greeting of a machine without a domain.
    name: from.slice(from.lastIndexOf('@') + 1),
    secure: scheme === 'smtps',
    requireTLS: needsTls,
    tls: { rejectUnauthorized: needsTls },
    maxResponseSize: mailResponseBytesMax,
  });

  const delivery = new Promise<readonly string[]>((resolve, reject) => {
    const send = (): void =>
      connection.send({ from, to: [...to] }, message, (error, info) => {
        if (error) return reject(error);

        connection.quit();
        resolve(info.rejected);
      });
    const logIn = (): void => {
      if (login === undefined) send();
      else connection.login({ user: login.user, pass: login.password }, (error) => (error ? reject(error) : send()));
    };

    signal.addEventListener('abort', () => reject(signal.reason));
    connection.on('error', reject).once('end', () => setImmediate(reject, new Error('it closed the connection')));
    connection.connect((error) => (error ? reject(error) : logIn()));
  });

  return delivery.finally(() => connection.close());
}

function failureOf(error: SmtpError, { login }: MailAccess): CallFailure {
  const { code = '', syscall, message, response = message, responseCode } = error;
  const isUnreachable = syscall === 'connect' || syscall === 'getaddrinfo' || error instanceof AggregateError;
  if (isUnreachable) return { reason: `it cannot be reached (${code})` };
  if (message.includes('wrong version number'))
    return { reason: 'it does not begin with TLS, so try smtp:// in place of smtps://', retryAfterMs: mailRetryMs };

  // A server may quote the command that it refuses.
  const { user = '', password = '' } = login ?? {};
  const encoded = [password, user, `\0${user}\0${password}`].map((one) => Buffer.from(one).toString('base64'));
  const masked = password === '' ? response : response.replaceAll(password, '…');

  return {
    reason: `${reasons[code] ?? 'it did not take the mail'}${responseCode ? ` with status ${responseCode}` : ''}`,
    explanation: explanationOf(masked, [password, user, ...encoded].join(' ')).slice(0, refusalTextMax),
    isAboutBody: code === 'EMESSAGE',
    retryAfterMs: code === 'EAUTH' ? mailLoginRetryMs : mailRetryMs,
  };
}
