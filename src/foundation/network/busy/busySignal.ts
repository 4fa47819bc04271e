import { createHmac, timingSafeEqual } from 'node:crypto';
import { type Bytes, bool, encode, f64, type Infer, parse, record, text, u32 } from '../../base/index.ts';

const macBytes = 16;

/** A signal has a MAC for each. Except after a rotation of the key both are the same. */
export type Secrets = readonly [current: string, replaced: string];

/**
 * `sequence` rises with each signal of a peer's generation. `turn` differs from one long turn to the next. `mustRelay`:
 * the sender cannot dial all peers.
 */
const busySignal = record({ peer: text, generation: u32, sequence: f64, turn: u32, mustRelay: bool });
export type BusySignal = Infer<typeof busySignal>;

/** Returns hexadecimal digits. A signal has a MAC instead of TLS, whose handshake could outlast an election timeout. */
export function sealSignal(signal: BusySignal, secrets: Secrets): string {
  const body = encode(busySignal, signal);
  return Buffer.concat([...secrets.map((secret) => macOf(body, secret)), body]).toString('hex');
}

/** Returns undefined unless `sealSignal` made the digits with one of these secrets (BUSY-3). */
export function openSignal(digits: string, secrets: Secrets): BusySignal | undefined {
  const bytes = Buffer.from(digits, 'hex');
  const body = bytes.subarray(secrets.length * macBytes);
  if (body.length === 0) return undefined;

  const sent = secrets.map((_, i) => bytes.subarray(i * macBytes, (i + 1) * macBytes));
  const expected = secrets.map((secret) => macOf(body, secret));
  if (!expected.some((own) => sent.some((mac) => timingSafeEqual(mac, own)))) return undefined;

  const parsed = parse(busySignal, body);
  return parsed.ok ? parsed.value : undefined;
}

function macOf(body: Bytes, secret: string): Buffer {
  return createHmac('sha256', secret).update('busy signal').update(body).digest().subarray(0, macBytes);
}
