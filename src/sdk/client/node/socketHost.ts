import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import { splitAddress } from '../../../foundation/base/index.ts';
import type { ClientHost, LinkFailure } from '../remote/index.ts';

/** Keeps an idle connection known to routers with address translation. */
const keepAliveMs = 30_000;
const untrusted = new Set([
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
]);
const trustAdvice =
  "Save it with selfman ca > selfman-ca.pem, and pass { ca: readFileSync('selfman-ca.pem') } or set NODE_EXTRA_CA_CERTS";

/**
 * The sockets and timers of Node for a client. Sockets never keep the program running: the client's timer does, while
 * it has calls. `ca`: the certificates to trust instead of those of Node.
 */
export function socketHost(isTls: boolean, ca: string | Uint8Array | undefined): ClientHost {
  const context = isTls ? createSecureContext(ca === undefined ? {} : { ca: Buffer.from(ca) }) : undefined;
  return {
    after: (delayMs, run) => void setTimeout(run, delayMs),
    atTurnEnd: (run) => process.nextTick(run),
    dial: (address, events) => {
      const socket = open(address, context).setNoDelay(true).setKeepAlive(true, keepAliveMs).unref();
      let failure: LinkFailure = { kind: 'unreachable', reason: 'it closed the connection' };
      socket.on('data', (chunk: Buffer) => events.onData(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length)));
      socket.on('error', (error) => {
        failure = failureOf(error, socket);
      });

      const onClose = (): void => events.onClosed(failure);
      socket.on('close', onClose);
      return {
        write: (bytes) => void socket.write(bytes),
        close: () => void socket.off('close', onClose).destroy(),
      };
    },
  };
}

function open(address: string, secureContext: SecureContext | undefined): Socket {
  const { host, port } = splitAddress(address);
  if (secureContext === undefined) return connectTcp({ host, port });
  return connectTls({ host, port, secureContext, ...(isIP(host) === 0 && { servername: host }) });
}

function failureOf({ code = '', message }: NodeJS.ErrnoException, socket: Socket): LinkFailure {
  if (code === 'ECONNREFUSED') return { kind: 'unreachable', reason: 'connection refused. Check that the peer runs' };
  if (untrusted.has(code))
    return { kind: 'incompatible', reason: `the certificate of the system is not trusted. ${trustAdvice}` };
  if (socket instanceof TLSSocket && socket.authorizationError)
    return { kind: 'incompatible', reason: `its certificate is not valid (${message})` };
  if (/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)|^EPROTO$/.test(code))
    return { kind: 'incompatible', reason: 'it does not use TLS. Use redis:// instead of rediss://' };
  return { kind: 'unreachable', reason: code === '' ? message : code };
}
