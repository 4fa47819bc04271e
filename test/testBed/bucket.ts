import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { condaPrograms } from './condaPrograms.ts';
import { eventually } from './dataChecks.ts';
import type { TestBed } from './testBed.ts';

const login = { accessKey: 'TESTKEY', secretKey: 'with/slash+plus' };

/** SeaweedFS names sockets in `/tmp` by their ports, so two test beds with the same ports would reach each other. */
function uniqueWeedPorts(): string {
  const servers = ['master', 'volume', 'filer', 's3'];
  const first = 10_000 + servers.length * (process.pid % 2_000);

  // Clients derive the port of gRPC from that of HTTP, except for S3.
  return servers.map((name, i) => `-${name}.port${name === 's3' ? '.grpc' : ''}=${first + i}`).join(' ');
}

/** Starts SeaweedFS in the hub, and returns the address of a repository in it. It ends with the test bed. */
export async function startBucket({ clients, network }: TestBed): Promise<string> {
  const weed = join(await condaPrograms('seaweedfs'), 'weed');
  const identity = { name: 'backups', credentials: [login], actions: ['Admin', 'Read', 'List', 'Write'] };
  mkdirSync(join(clients.home, 'bucket'));
  writeFileSync(join(clients.home, 's3.json'), JSON.stringify({ identities: [identity] }));

  const storage = '-dir=bucket -volume.max=100 -master.volumeSizeLimitMB=256 -master.telemetry=false';
  const sockets = `-filer.localSocket=filer.sock -s3.localSocket=s3.sock ${uniqueWeedPorts()}`;
  clients.spawn(
    `${weed} -logtostderr server -ip=${network.hubAddress} ${storage} ${sockets} -s3 -s3.config=s3.json >weed.log 2>&1`,
  );

  const host = `${network.hubAddress}:8333`;
  await eventually(() => clients.run(`curl --silent http://${host}/`), 120_000);

  // A system creates no bucket, but restic does.
  const secrets = `AWS_ACCESS_KEY_ID=${login.accessKey} AWS_SECRET_ACCESS_KEY=${login.secretKey} RESTIC_PASSWORD=x`;
  await eventually(
    () => clients.run(`env ${secrets} restic init --no-cache --repo s3:http://${host}/backups/first-$$`),
    120_000,
  );
  return `http://${login.accessKey}:${login.secretKey}@${host}/backups/production`;
}
