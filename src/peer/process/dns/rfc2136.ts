import { randomInt } from 'node:crypto';
import { connect } from 'node:net';
import packets, { type Answer, type Packet } from 'dns-packet';
import { attempt, canonicalAddress, splitAddress } from '../../../foundation/base/index.ts';
import type { DnsAccess } from '../../../management/autopilot/index.ts';
import { dnsRequestMsMax } from './limits.ts';
import { AliasError, type DnsProvider, type FoundRecords, type RecordSet, type RecordUpdate } from './provider.ts';
import { sign, signatureProblem } from './tsig.ts';

const updateOpcode = 5 << 11;
/** The class by which an update removes one record. The library has no name for it. */
const noneClass = 254;
const outcomes: Readonly<Record<number, string>> = {
  1: 'FORMERR',
  2: 'SERVFAIL',
  4: 'NOTIMP',
  5: 'REFUSED',
  9: 'NOTAUTH',
  10: 'NOTZONE',
};
const successes = [0, 3];

/** Changes a zone on its primary server by signed updates over TCP (RFC 2136). */
export class Rfc2136Provider implements DnsProvider {
  readonly #access: DnsAccess & { readonly kind: 'rfc2136' };

  constructor(access: DnsAccess & { readonly kind: 'rfc2136' }) {
    this.#access = access;
  }

  async read({ name, type }: RecordSet): Promise<FoundRecords> {
    const { answers = [], flag_aa: isAuthoritative } = await this.#ask(name, type);
    if (!isAuthoritative) throw new Error(`${this.#access.server} does not have the zone of ${name}`);

    const own = answers.flatMap((one) => (one.type === type ? one : []));
    return {
      values: own.map(({ data }) => canonicalAddress(String(data)) ?? String(data)),
      isKeptLongerThan: (ttlSeconds) => own.some(({ ttl = 0 }) => ttl > ttlSeconds),
    };
  }

  async update({ name, type }: RecordSet, { kept, ttlSeconds, removed }: RecordUpdate): Promise<void> {
    const questions = [{ type: 'SOA', name: await this.#zoneOf(name) }] as const;
    const recordOf = (data: string, ttl: number): Buffer => encodedRecord({ name, type, ttl, data } as Answer);
    const records = [
      ...kept.map((value) => recordOf(value, ttlSeconds)),
      ...removed.map((value) => asRemoval(recordOf(value, 0), name)),
    ];

    const head = packets.encode({ type: 'query', id: newId(), flags: updateOpcode, questions: [...questions] });
    head.writeUInt16BE(records.length, 8);
    await this.#exchange(Buffer.concat([head, ...records]), `the update of ${name}`);
  }

  /** The server names the zone in its answer, or else beside it. */
  async #zoneOf(name: string): Promise<string> {
    const { answers = [], authorities = [] } = await this.#ask(name, 'SOA');
    const zone = [...answers, ...authorities].find(({ type }) => type === 'SOA');
    if (zone === undefined) throw new Error(`${this.#access.server} does not have the zone of ${name}`);

    return zone.name;
  }

  async #ask(name: string, type: RecordSet['type'] | 'SOA'): Promise<packets.DecodedPacket> {
    const query: Packet = { type: 'query', id: newId(), questions: [{ name, type }] };
    const response = packets.decode(await this.#exchange(packets.encode(query), `the query for ${name}`));

    const alias = response.answers?.find((one) => one.type === 'CNAME');
    if (alias !== undefined && 'data' in alias) throw new AliasError(name, String(alias.data));

    return response;
  }

  async #exchange(message: Buffer, subject: string): Promise<Buffer> {
    const { server } = this.#access;
    const { signed, mac } = sign(message, this.#access, Date.now());
    const response = await send(server, signed).catch(({ message: reason }: Error) => {
      throw new Error(`${server} cannot be reached: ${reason}`);
    });

    const checked = attempt(() => ({
      code: response.readUInt8(3) & 0xf,
      problem: signatureProblem(response, this.#access, mac),
    }));
    if (checked === undefined) throw new Error(`${server} has answered ${subject} with an invalid message`);

    const { code, problem } = checked;
    const refusal = successes.includes(code) ? undefined : (outcomes[code] ?? `code ${code}`);
    if (refusal !== undefined || problem !== undefined)
      throw new Error(`${server} has refused ${subject}: ${[refusal, problem].filter(Boolean).join(', ')}`);

    return response;
  }
}

function newId(): number {
  return randomInt(2 ** 16);
}

function encodedRecord(record: Answer): Buffer {
  const headerBytes = 12;
  return packets.encode({ answers: [record] }).subarray(headerBytes);
}

/** The class follows the name, which the library never compresses, and the type. */
function asRemoval(record: Buffer, name: string): Buffer {
  record.writeUInt16BE(noneClass, name.length + 4);
  return record;
}

/** Over TCP each message begins with its length. */
async function send(server: string, message: Buffer): Promise<Buffer> {
  const address = splitAddress(/:\d+$/.test(server) ? server : `${server}:53`);
  const socket = connect({ ...address, signal: AbortSignal.timeout(dnsRequestMsMax) });
  socket.write(Buffer.concat([Buffer.from([message.length >> 8, message.length & 0xff]), message]));

  let received = Buffer.alloc(0);
  try {
    for await (const chunk of socket) {
      received = Buffer.concat([received, chunk]);
      const end = received.length < 2 ? Number.POSITIVE_INFINITY : 2 + received.readUInt16BE(0);
      if (received.length >= end) return received.subarray(2, end);
    }
  } catch (error) {
    throw (error as Error).name === 'AbortError' ? new Error(`no response within ${dnsRequestMsMax / 1_000} s`) : error;
  }

  throw new Error('it has closed the connection');
}
