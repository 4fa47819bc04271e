/** For tests outside this folder, where the package is not installed. */
export { Queue, Worker } from 'bullmq';
export { Redis } from 'ioredis';
