// Prints: 3 denied
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Peer } from 'selfman';
import { type Client, ConnectError, connect, json, must, tupleKey } from 'selfman/client';

const data = mkdtempSync(join(tmpdir(), 'selfman-client-'));
const peer = await Peer.start({ name: 'a', data, redis: '127.0.0.1:0' });
const client: Client = await connect(`redis://${peer.redis}`);
const counts = client.store.as(tupleKey<[string]>(['counts']), json<number>());
must(await counts.transact(async (tx) => tx.put(['a'], ((await tx.get(['a'])) ?? 0) + 3)));
const refusal = await connect(`redis://user:wrong@${peer.redis}`).catch((error: unknown) => error);
console.log(must(await counts.get(['a']))?.value, refusal instanceof ConnectError && refusal.kind);
await client.close();
await peer.stop();
rmSync(data, { recursive: true });
