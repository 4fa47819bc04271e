/** Runs the stand-in for Cloudflare. Its state is in `cloudflare.json`, and it is limited until the time in `limited-until`. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { CloudflareServer } from '../fixtures/rigs/cloudflareServer.ts';

const server = new CloudflareServer();

setInterval(() => {
  server.limitedUntilMs = existsSync('limited-until') ? Number(readFileSync('limited-until', 'utf8')) : 0;

  writeFileSync('cloudflare.draft', JSON.stringify({ records: server.records }));
  renameSync('cloudflare.draft', 'cloudflare.json');
}, 100);

await server.listen('0.0.0.0', 8787);
