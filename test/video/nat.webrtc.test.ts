import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { canConnect } from '../../src/simulator/video/simulatedConnection.ts';
import { sized } from '../fixtures/size.ts';
import { routerTypes } from '../fixtures/testBed/natRouter.ts';
import { launch, PlayerPage } from './browsers.ts';
import { requireOffline } from './offline.ts';
import { Homes } from './routers.ts';
import { VideoPeers } from './videoPeers.ts';

let peers: VideoPeers;
let homes: Homes;
let urls: readonly string[];

beforeAll(async () => {
  requireOffline();
  homes = new Homes();
  peers = await VideoPeers.start(3, [], {}, '203.0.113.1');
  await peers.tv('publish', '--test');
  urls = await peers.urls('test');
});

afterAll(async () => {
  await peers?.stop();
  homes?.remove();
});

function browserBehind(type: string) {
  const namespace = homes.add(routerTypes[type]!);
  const script = join(peers.processes.folder, namespace);
  writeFileSync(script, `#!/bin/sh\nexec ip netns exec ${namespace} chromium "$@"\n`, { mode: 0o755 });
  return launch(script);
}

const names = Object.keys(routerTypes);
const pairs = names.flatMap((first, i) => names.slice(i).map((second) => [first, second]));

// The model predicts that the first pair connects, and that the second does not.
test.each(sized({ small: pairs.slice(0, 2), large: pairs }))(
  'browsers behind %s and %s play, and connect as the model predicts',
  async (...types) => {
    const browsers = await Promise.all(types.map(browserBehind));
    try {
      const pages = [];
      for (const [i, browser] of browsers.entries()) {
        pages.push(await PlayerPage.open(browser, urls[i]!));
        await pages[i].plays();
      }
      const isPredicted = canConnect(routerTypes[types[0]].access, routerTypes[types[1]].access);
      const isShared = () =>
        Promise.any(pages.map((page) => page.until('pieces', ({ remoteBytes }) => remoteBytes > 0)));
      if (isPredicted) await isShared();
      const states = await Promise.all(pages.map((page) => page.plays(isPredicted ? 2 : 10)));
      expect(states.map(({ neighbours }) => neighbours)).toEqual(isPredicted ? [1, 1] : [0, 0]);
      expect(pages.flatMap(({ errors }) => errors)).toEqual([]);
    } finally {
      await Promise.all(browsers.map((browser) => browser.close()));
    }
  },
);
