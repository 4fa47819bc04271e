import dnsPacket, { type Answer, type Question } from 'dns-packet';
import { attempt } from '../../../../../foundation/base/index.ts';
import { nameSeconds } from '../limits.ts';
import { reverseZone } from './addresses.ts';

const codes = { none: 0, failure: 2, unknownName: 3 } as const;

export interface NameQuery {
  readonly id: number;
  readonly question: Question;
}

/** Returns undefined for anything but one question. */
export function queryIn(message: Buffer): NameQuery | undefined {
  const { id = 0, type, questions: [question, other] = [] } = attempt(() => dnsPacket.decode(message)) ?? {};

  return type === 'query' && question !== undefined && other === undefined ? { id, question } : undefined;
}

/** `names`: addresses by host names. Returns undefined if the query is for the name servers of the machine. */
export function localAnswerTo(query: NameQuery, names: ReadonlyMap<string, string>): Buffer | undefined {
  const { name, type } = query.question;
  const wanted = name.toLowerCase();

  // nginx and musl ask for both versions of IP, and give up if either answer says that the name is unknown.
  const [, address] = [...names].find(([known]) => known.toLowerCase() === wanted) ?? [];
  if (address !== undefined)
    return reply(query, 'none', type === 'A' ? [{ type, name, ttl: nameSeconds, data: address }] : []);

  // Servers look up the address of each client.
  return wanted.endsWith(reverseZone) ? reply(query, 'unknownName') : undefined;
}

export function reply({ id, question }: NameQuery, error: keyof typeof codes, answers: Answer[] = []): Buffer {
  const flags = dnsPacket.RECURSION_DESIRED | dnsPacket.RECURSION_AVAILABLE | codes[error];

  return dnsPacket.encode({ type: 'response', id, flags, questions: [question], answers });
}
