import { createHmac, timingSafeEqual } from 'node:crypto';
import { type Bytes, bool, encode, f64, type Infer, parse, record, text, u32 } from '../../base/index.ts';

const macBytes = 16;

/**
 * `sequence` rises with each signal of a peer's generation. `turn` differs from one long turn to the next. `mustRelay`:
 * the sender cannot dial all peers.
 */
const busySignal = record({ peer: text, generation: u32, sequence: f64, turn: u32, mustRelay: bool });
export type BusySignal = Infer<typeof busySignal>;

/** Returns hexadecimal digits. A signal has a MAC instead of TLS, whose handshake could outlast an election timeout. */
export function sealSignal(signal: BusySignal, secret: string): string {
  const body = encode(busySignal, signal);
  return Buffer.concat([macOf(body, secret), body]).toString('hex');
}

/** Returns undefined unless `sealSignal` made the digits with this secret (BUSY-3). */
export function openSignal(digits: string, secret: string): BusySignal | undefined {
  const bytes = Buffer.from(digits, 'hex');
  const body = bytes.subarray(macBytes);
  if (body.length === 0 || !timingSafeEqual(bytes.subarray(0, macBytes), macOf(body, secret))) return undefined;

  const parsed = parse(busySignal, body);
  return parsed.ok ? parsed.value : undefined;
}

function macOf(body: Bytes, secret: string): Buffer {
  return createHmac('sha256', secret).update('busy signal').update(body).digest().subarray(0, macBytes);
}
