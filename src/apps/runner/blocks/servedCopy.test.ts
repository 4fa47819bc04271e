import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { StoreFolder } from '../data/index.ts';
import { CopyFiles } from './disk/copyFiles.ts';
import { ServedCopy } from './servedCopy.ts';

const roles = { primary: 'a', sync: 'b', next: '', copies: ['a', 'b', 'c'] };
const record = { kind: 'volume', name: 'shop.web', id: 'x', term: 1, lineage: 'line', origin: '', ...roles };
const silentLink = { listen: () => undefined, send: () => undefined, close: () => undefined };

async function started(self) {
  const stores = mkdtempSync(join(tmpdir(), 'selfman-served-'));
  const files = await CopyFiles.open(new StoreFolder(stores, record).base);
  await files.execute({ kind: 'header', header: { lineage: 'line', phase: 'whole' } });
  await files.execute({ kind: 'sync' });
  files.close();

  const greetings = [];
  const dial = (_peer, greeting) => {
    greetings.push(greeting);
    return silentLink;
  };
  const space = { isFull: false, freeBytes: 2 ** 40 };
  const copy = new ServedCopy(
    { self, stores, space, links: { dial }, report: () => undefined },
    { record, version: 1 },
  );
  onTestFinished(() => copy.close().then(() => rmSync(stores, { recursive: true })));

  await expect.poll(() => copy.state.lineage).toBe('line');
  return { copy, space, greetings, folder: files.folder };
}

test.each(['full', 'deleted'])('a %s spare copy is made anew only from a primary that has mounted', async (fault) => {
  const [greeting] = (await started('a')).greetings;
  const { copy, space, folder } = await started('c');
  if (fault === 'full') space.isFull = true;
  else rmSync(folder, { recursive: true });
  copy.measure();

  copy.accept(greeting, silentLink);
  expect(copy.state.lineage).toBe('line');

  copy.accept({ ...greeting, bytes: 4_096 }, silentLink);
  await expect.poll(() => copy.state.lacksData).toBe(true);
});
