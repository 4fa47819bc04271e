import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { browserIn } from '../fixtures/testBed/browser.ts';
import { admitPort } from '../fixtures/testBed/firewall.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { Office, officeRange } from '../fixtures/testBed/office.ts';
import type { TestBed } from '../fixtures/testBed/testBed.ts';
import { PlayerPage } from './browsers.ts';
import { expectInStep, flashAndBeep } from './flashAndBeep.ts';
import { playedMarks } from './playedMarks.ts';

const copiesMax = 1.3;
/** The event has three parts of this length, with a fault between them. */
const partSeconds = 30;

const places = [
  { place: 'inside the company', hasNat: false },
  { place: 'beyond a NAT', hasNat: true },
];

test.for(sized({ small: places.slice(0, 1), large: places }))(
  'an office watches an event through faults, with peers $place',
  { timeout: testMsMax },
  async ({ hasNat }) => {
    const bed = bedForTest({ machines: 5 });
    const [a, b, , laptop, router] = bed.machines as [Machine, Machine, Machine, Machine, Machine];
    const office = new Office(bed, router, hasNat);
    await Promise.all([startPeers(bed), writeSource(laptop)]);

    const options = `--record --private --renditions 180 --sites ${hasNat ? `${router.address}/32` : officeRange}=north`;
    const printed = await a.selfman(`tv publish --listen srt://0.0.0.0:9000 ${options}`);
    const send = ({ address }: Machine) => {
      const url = `srt://${address}:9000${/\?passphrase=\S+/.exec(printed)![0]}`;
      expect.soft(printed).toContain(url);
      return laptop.spawn(`ffmpeg -nostdin -v quiet -re -i source.ts -c copy -f mpegts '${url}'`);
    };

    const { pathname } = new URL(await a.selfman('tv link live'));
    const browsers = await Promise.all(office.desks.map((desk) => browserIn(bed, desk)));
    const pages = await Promise.all(browsers.map((one) => PlayerPage.open(one, `http://${a.host}${pathname}`)));
    const allSay = (text: string) => Promise.all(pages.map((page) => page.says(text)));
    const allPlay = async () => {
      for (let seconds = 0; seconds < partSeconds; seconds += 10) {
        await Promise.all(pages.map((page) => page.plays(10)));
      }
    };
    await allSay('has not begun');
    for (const page of pages) expect(await localCandidate(page)).toMatch(/\.local$/);

    const before = office.fetchedBytes();
    const first = send(a);
    await allPlay();

    bed.network.cut(laptop.name, a.name);
    await allSay('is paused');
    first.kill('SIGKILL');
    bed.network.heal();
    const second = send(a);
    await allPlay();

    expect(JSON.parse(await b.selfman('tv list --json'))[0].ingest).toBe(a.name);
    await a.powerOff();
    second.kill('SIGKILL');
    send(b);
    await allPlay();

    await b.selfman('tv end live');
    await allSay('has ended');

    // The router's count has the start, both faults and all headers.
    const fetched = office.fetchedBytes().map((bytes, i) => bytes - before[i]!);
    const copyBytes = await bytesOfRecording(bed, `http://${b.host}${pathname}`);
    const copies = fetched.map((bytes) => bytes / copyBytes);
    console.log(`Copies for each subnet: ${copies.map((one) => one.toFixed(2)).join(', ')}`);
    expect.soft(hasNat ? Math.max(...copies) : copies[0]! + copies[1]!).toBeLessThanOrEqual(copiesMax);

    await Promise.all(browsers.slice(1).map((one) => one.close()));
    await expectRecordingInStep(pages[0]!);
    await b.selfman('tv export live event.mp4');
    await expectInStep(join(b.home, 'event.mp4'), partSeconds - 2);
    expect(pages.flatMap(({ errors }) => errors)).toEqual([]);
  },
);

async function startPeers(bed: TestBed): Promise<void> {
  for (const { namespace } of bed.machines.slice(0, 3)) {
    admitPort(namespace, 80);
    admitPort(namespace, 80, 'udp');
    admitPort(namespace, 9000, 'udp');
  }

  await bed.startSystem(undefined, 3);
}

/** Noise gives the picture the bit rate of a camera's. */
async function writeSource({ home }: Machine): Promise<void> {
  const codecs = '-vf noise=c0s=20:c0f=t -t 90 -c:v libx264 -preset ultrafast -g 25 -b:v 1M -c:a aac'.split(' ');
  await run('ffmpeg', ['-v', 'error', ...flashAndBeep('320x180'), ...codecs, join(home, 'source.ts')]);
}

function localCandidate({ page }: PlayerPage): Promise<string | null | undefined> {
  return page.evaluate(async () => {
    const peer = new RTCPeerConnection();
    const found = new Promise<RTCPeerConnectionIceEvent>((resolve) => peer.addEventListener('icecandidate', resolve));
    peer.createDataChannel('probe');
    await peer.setLocalDescription();

    const { candidate } = await found;
    peer.close();
    return candidate?.address;
  });
}

async function bytesOfRecording({ clients }: TestBed, url: string): Promise<number> {
  const playlist = () => clients.run(`curl -fsS ${url}/0.m3u8`);
  await expect.poll(playlist, { timeout: 60_000, interval: 1_000 }).toContain('PLAYLIST-TYPE:VOD');

  const segments = (await playlist()).match(/^\w+\.m4s$/gm)!;
  return Number(await clients.run(`curl -fsS ${segments.map((name) => `${url}/${name}`).join(' ')} | wc -c`));
}

async function expectRecordingInStep(viewer: PlayerPage): Promise<void> {
  await viewer.page.getByRole('button', { name: 'Play the recording' }).click();
  await viewer.page.getByRole('button', { name: 'Turn sound on' }).click();
  await viewer.plays();

  const { flashes, beeps } = await playedMarks(viewer.page);
  const distancesMs = beeps.map((beep) => Math.min(...flashes.map((flash) => Math.abs(flash - beep))));
  console.log(`Milliseconds between sound and picture: ${distancesMs.join(' ')}`);
  expect.soft(Math.max(...distancesMs)).toBeLessThanOrEqual(100);
  expect.soft(beeps.length).toBeGreaterThanOrEqual(partSeconds - 2);
}
