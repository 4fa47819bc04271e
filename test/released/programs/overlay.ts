// Prints: found true
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { component } from 'selfman/component';
import { createOverlay, type Found, type Key } from 'selfman/overlay';
import { must, type ProgramInit, service } from 'selfman/world';
import { startProgram } from 'selfman/world/real';

const Finder = component('finder', {
  provides: { service: service<Key, Found>('finder') },
  setup: (context, init: ProgramInit) => {
    const { ring } = createOverlay(context, init);
    context.provides.service.on.ask(({ call, reply }) => ring.emit.find({ key: call, reply }));
  },
});

const data = mkdtempSync(join(tmpdir(), 'selfman-overlay-'));
const node = must(await startProgram(Finder, { data, name: 'a', listen: '127.0.0.1:0', peers: [] }));
const found = await node.ask('some key');
console.log(found.kind, found.kind === 'found' && found.owner.address === node.address);
await node.stop();
rmSync(data, { recursive: true });
