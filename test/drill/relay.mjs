// Passes connections between network namespaces: Unix sockets are reachable from all of them.
// Usage: relay.mjs FILE, where the file has a JSON list of { from, to } with options for `listen` and `connect`.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';

function pass(source, target) {
  source.setNoDelay().pipe(target);
  source.on('error', () => target.destroy());
  source.on('close', () => (target.connecting ? target.destroy() : target.destroySoon()));
}

for (const { from, to } of JSON.parse(readFileSync(process.argv[2], 'utf8'))) {
  const server = createServer((incoming) => {
    const outgoing = connect(to);

    pass(incoming, outgoing);
    pass(outgoing, incoming);
  });

  await once(server.listen(from), 'listening');
}

console.log('ready');
