import { type Bytes, bool, bytes, f64, type Infer, record, text, u32 } from '../../foundation/base/index.ts';
import { type Cryptography, SignedFormat } from '../stream/index.ts';
import { trailing } from './trailing.ts';

/** Number of hexadecimal digits in the id of a viewer. */
export const idDigits = 12;

/** The right to watch a private stream, as its link gives it. The time is that of the peers. */
const grant = record({ series: text, expiresAtMs: f64 });
export type Grant = Infer<typeof grant>;

/** `site` is a keyed hash of the viewer's public address, or of the name of its range. */
const ticket = record({ id: text, site: text, publicKey: bytes, grant: trailing(grant) });
export type Ticket = Infer<typeof ticket>;

/** A peer signs both with the key of the stream. */
export const ticketFormat = new SignedFormat('ticket', ticket);
export const resumptionFormat = new SignedFormat('resumption', ticket);

/** A WebRTC offer or answer. An answer repeats the `nonce` of its offer. Both are sent again with later candidates. */
const signal = record({ ticket: bytes, to: text, nonce: u32, isOffer: bool, isBetweenSites: bool, sdp: text });
export type Signal = Infer<typeof signal>;

/** A viewer signs it with the key in its ticket. */
export const signalFormat = new SignedFormat('signal', signal);

/** Returns a signal and its sender if both signatures are valid (TV-3). */
export function openSignal(cryptography: Cryptography, streamKey: Bytes, signed: Bytes): [Signal, Ticket] | undefined {
  const signal = signalFormat.read(signed);
  const sender = signal && ticketFormat.read(signal.ticket);
  if (signal === undefined || sender === undefined) return undefined;

  const isValid =
    ticketFormat.isSignedBy(cryptography, streamKey, signal.ticket) &&
    signalFormat.isSignedBy(cryptography, sender.publicKey, signed);
  return isValid ? [signal, sender] : undefined;
}
