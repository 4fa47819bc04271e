import { attempt } from '../../../foundation/base/index.ts';

/** An SMTP server, and the addresses of the mails that go through it. */
export interface MailAccess {
  /** With `smtps` TLS begins with the connection, and with `smtp` after STARTTLS. */
  readonly scheme: 'smtp' | 'smtps';
  readonly host: string;
  readonly port: number;
  readonly login: { readonly user: string; readonly password: string } | undefined;
  readonly from: string;
  readonly to: readonly string[];
}

const recipientsMax = 20;
const usualPorts = { smtp: 587, smtps: 465 } as const;

const urlPattern =
  /^(smtps?):\/\/(?:([^\s/?#:]+):([^\s/?#]+)@)?(?:([\w.-]{1,253})|\[([\da-fA-F:]{2,45})\])(?::(\d{1,5}))?\/?\?(\S+)$/;
const queryPattern = /^(?:to=([^&]+)&from=([^&]+)|from=([^&]+)&to=([^&]+))$/;
const mailboxPattern = /^[\w.+='-]{1,64}@[\w.-]{1,253}$/;

/** Returns undefined if the text is no valid `alerts.email`. */
export function mailAccessOf(text: string): MailAccess | undefined {
  const [, written, user, password = '', name, ipv6, givenPort, query = ''] = urlPattern.exec(text) ?? [];
  const host = name ?? ipv6;
  const mailboxes = mailboxesIn(query);
  if (host === undefined || mailboxes === undefined) return undefined;

  const scheme = written as MailAccess['scheme'];
  const port = Number(givenPort ?? usualPorts[scheme]);
  if (port < 1 || port > 65_535) return undefined;
  if (user === undefined) return { scheme, host, port, login: undefined, ...mailboxes };

  const login = attempt(() => ({ user: decodeURIComponent(user), password: decodeURIComponent(password) }));
  return login && { scheme, host, port, login, ...mailboxes };
}

/** Says which part of an invalid text is wrong. It quotes nothing, since any part may be a password. */
export function mailFaultIn(text: string): string {
  if (/\s/.test(text)) return 'It has a space.';
  if (!/[?&]to=/.test(text)) return 'It lacks to=, the recipients.';
  if (!/[?&]from=/.test(text)) return 'It lacks from=, the sender.';

  return mailboxesIn(text.slice(text.lastIndexOf('?') + 1)) === undefined
    ? `After the ? it needs one to= with up to ${recipientsMax} plain addresses, one from=, and nothing else.`
    : 'The part before the ? is wrong. In a login, write / ? # % as %2F %3F %23 %25.';
}

function mailboxesIn(query: string): Pick<MailAccess, 'from' | 'to'> | undefined {
  const match = queryPattern.exec(query);
  const from = attempt(() => decodeURIComponent(match?.[2] ?? match?.[3] ?? '')) ?? '';
  const to = (attempt(() => decodeURIComponent(match?.[1] ?? match?.[4] ?? '')) ?? '').split(',');

  const isValid = to.length <= recipientsMax && [from, ...to].every((one) => mailboxPattern.test(one));
  return isValid ? { from, to } : undefined;
}
