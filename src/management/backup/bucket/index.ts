/** Direct requests to the bucket of a repository: they lock its objects, and read them as they were at a time. */

export { Bucket, BucketError } from './bucket.ts';
export { type PastServer, servePast } from './pastServer.ts';
export { type ProtectedState, Protector } from './protector.ts';
export { listStates } from './storedCatalogs.ts';
