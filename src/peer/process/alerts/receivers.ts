import type { GivenSettings } from '../../../management/autopilot/index.ts';
import { type AlertNotification, severityLabels } from '../../../management/httpApi/index.ts';
import { type Alert, kindOf, rowOf } from '../../health/index.ts';
import type { Call } from './call.ts';
import {
  alertLifeMs,
  discordBytesMax,
  mailBytesMax,
  messageBytesMax,
  repeatMs,
  subjectCauseLengthMax,
  webhookCallsMax,
} from './limits.ts';

/** The start or the end of an alert. */
export type Change = Alert & Pick<AlertNotification, 'status'>;
export type Origin = Pick<AlertNotification, 'systemId' | 'peer'>;

/** A call, and the changes that it carries. */
export interface Message extends Call {
  readonly changes: readonly Change[];
}

/** The format of a service that takes alerts. */
export interface Receiver {
  readonly setting: keyof GivenSettings & `alert${string}`;
  /** It needs the firing alerts again at this interval. */
  readonly repeatMs?: number;
  /** Returns the messages for one check. The changes that they leave out wait for the next one. */
  messagesOf(url: string, changes: readonly Change[], origin: Origin): readonly Message[];
}

const suppressEmbeds = 4;

/** By their names below `alerts` in the policy. */
export const receivers: Readonly<Record<string, Receiver>> = {
  webhook: {
    setting: 'alertWebhook',
    messagesOf: (url, changes, origin) =>
      changes.slice(0, webhookCallsMax).map((change) => {
        const { id, status, severity, sinceMs } = change;
        const text = status === 'firing' ? change.text : `Resolved: ${change.cause}`;
        const body: AlertNotification = { id, text, since: timeOf(sinceMs), status, severity, ...origin };
        return jsonMessage(url, [change], body);
      }),
  },
  slack: {
    setting: 'alertSlack',
    messagesOf(url, all, origin) {
      // Unescaped, the output of a program could notify a channel or disguise a link.
      const escaped = (line: string): string =>
        line.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
      const { changes, text } = digestOf(all, messageBytesMax, escaped);

      return [jsonMessage(url, changes, { text: `${titleOf(origin)}\n${text}`, mrkdwn: false, unfurl_links: false })];
    },
  },
  discord: {
    setting: 'alertDiscord',
    messagesOf(url, all, origin) {
      const { changes, text } = digestOf(all, discordBytesMax, (line) => line.replace(/[\\*_~`|[<]/g, '\\$&'));
      const content = `${titleOf(origin)}\n${text}`;

      // Without `wait`, Discord does not report that it has dropped a message.
      const target = new URL(url);
      target.searchParams.set('wait', 'true');

      return [jsonMessage(target.href, changes, { content, allowed_mentions: { parse: [] }, flags: suppressEmbeds })];
    },
  },
  ntfy: {
    setting: 'alertNtfy',
    messagesOf(url, all, origin) {
      const { changes, text } = digestOf(all, messageBytesMax, (line) => line);
      const firing = changes.filter(({ status }) => status === 'firing');
      const headers = {
        title: titleOf(origin),
        priority: firing.some(({ severity }) => severity === 'critical') ? 'urgent' : 'default',
        tags: firing.length > 0 ? 'warning' : 'white_check_mark',
      };

      return [{ url, changes, headers, body: text }];
    },
  },
  email: {
    setting: 'alertEmail',
    messagesOf(url, all, origin) {
      const { changes, text } = digestOf(all, mailBytesMax, (line) => `${line}\n`);
      const body = `${text}\n${titleOf(origin)}, peer ${origin.peer}\n`;

      return [{ url, changes, subject: subjectOf(changes), body }];
    },
  },
  alertmanager: {
    setting: 'alertManager',
    repeatMs,
    messagesOf(url, changes, origin) {
      const target = new URL(url);
      target.pathname = target.pathname.replace(/(\/api\/v[12]\/alerts)?\/*$/, '/api/v2/alerts');

      return [
        jsonMessage(
          target.href,
          changes,
          changes.map((change) => alertmanagerAlertOf(change, origin)),
        ),
      ];
    },
  },
};

function jsonMessage(url: string, changes: readonly Change[], body: object): Message {
  return { url, changes, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
}

function titleOf({ systemId }: Origin): string {
  return `Selfman system ${systemId}`;
}

/** Names the most urgent change in one line, and counts the others. */
function subjectOf(changes: readonly Change[]): string {
  const firing = changes.filter(({ status }) => status === 'firing');
  const { status, severity, cause } = firing.find((one) => one.severity === 'critical') ?? firing[0] ?? changes[0]!;

  const characters = [...cause.replace(/[\s\p{Cc}]+/gu, ' ')];
  const start = characters.slice(0, subjectCauseLengthMax).join('');
  const rest = characters.length > subjectCauseLengthMax ? '…' : '';
  const more = changes.length > 1 ? ` (and ${changes.length - 1} more)` : '';

  return `[Selfman] ${status === 'firing' ? severityLabels[severity] : 'Resolved'}: ${start}${rest}${more}`;
}

function timeOf(atMs: number): string {
  return new Date(atMs).toISOString();
}

/** Returns one line for each of the first changes, as many as fit. Chat services limit the rate of messages. */
function digestOf(all: readonly Change[], bytesMax: number, escaped: (line: string) => string) {
  const lines: string[] = [];

  for (const { status, severity, cause, text } of all) {
    const line = escaped(status === 'firing' ? `${severityLabels[severity]}: ${text}` : `Resolved: ${cause}`);
    if (lines.length > 0 && Buffer.byteLength([...lines, line].join('\n')) > bytesMax) break;
    lines.push(line);
  }

  return { changes: all.slice(0, lines.length), text: lines.join('\n') };
}

/** The labels identify an alert. They do not name the peer, so the copies from several peers are merged. */
function alertmanagerAlertOf(change: Change, { systemId, peer }: Origin): object {
  const { id, severity, status, cause, text, sinceMs } = change;
  const kind = kindOf(change);
  const subject = id.slice(kind.length + 1);
  const name = rowOf(change)?.alert?.name ?? kind.charAt(0).toUpperCase() + kind.slice(1);
  const nowMs = Date.now();

  return {
    labels: { alertname: `Selfman${name}`, system: systemId, severity, ...(subject !== '' && { subject }) },
    annotations: { summary: cause, description: text, peer },
    // Alertmanager refuses an alert that ends before its start, as after a step of the clock.
    startsAt: timeOf(Math.min(sinceMs, nowMs)),
    endsAt: timeOf(status === 'firing' ? nowMs + alertLifeMs : nowMs),
  };
}
