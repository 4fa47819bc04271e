import { generateKeyPairSync } from 'node:crypto';
import type { DeployKey } from '../../../apps/hosting/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';

const curve = 'nistp256';
const keyType = `ecdsa-sha2-${curve}`;
/** The last bytes of the public key in DER are its point. */
const pointBytes = 65;

/** Makes a key for SSH. OpenSSH before 9.6 reads no key of Ed25519 in a format that Node writes. */
export function newDeployKey(app: string, url: string, seal: Pick<SecretSeal, 'seal'>): DeployKey {
  const { privateKey, publicKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    privateKeyEncoding: { type: 'sec1', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'der' },
  });

  // RFC 5656, section 3.1.
  const fields = [Buffer.from(keyType), Buffer.from(curve), publicKey.subarray(-pointBytes)];
  const encoded = Buffer.concat(fields.flatMap(withLength)).toString('base64');

  return { url, privateKey: seal.seal(privateKey), publicKey: `${keyType} ${encoded} selfman-${app}` };
}

function withLength(field: Buffer): readonly Buffer[] {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(field.length);

  return [length, field];
}
