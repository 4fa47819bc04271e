/** The HTTP proxy in front of instances. */

export type { Backend, Outcome } from './backend.ts';
export { chooseRelease } from './canaryRouting.ts';
export type { HostCertificate } from './certificates.ts';
export type { Compressor } from './compression/compressor.ts';
export { forward, newPool, type ResponseObserver } from './forward.ts';
export { Ingress } from './ingress.ts';
export { drainMsMax, lingerMs, streamsMs } from './limits.ts';
export { PeerLinks } from './peerLinks.ts';
export { ReleaseWatch } from './releaseWatch.ts';
export { RequestLog } from './requestLog.ts';
export { withRequestId } from './requestTrace.ts';
export { RequestTracker } from './requestTracker.ts';
export { affinityKeyOf } from './sessionAffinity.ts';
export type { CommandClient } from './tls/commandPassage.ts';
export { TrustedProxies } from './trustedProxies.ts';
