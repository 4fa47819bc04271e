import { networkInterfaces } from 'node:os';

/** WebRTC and STUN run only in the namespace of scripts/offline.mjs. */
export function requireOffline(): void {
  if (process.env['SELFMAN_OFFLINE'] !== '1' || networkInterfaces()['lan0'] === undefined)
    throw new Error('Run this without a network: node scripts/offline.mjs npx vitest run --project webrtc');
}
