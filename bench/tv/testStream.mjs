import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from '../../dist/foundation/base/index.js';
import { announcementPage, readAnnouncement, streamPaths } from '../../dist/video/stream/index.js';
import { program } from '../hosting/deployedApps.mjs';
import { pause, RealSystem } from '../shared/realSystem.mjs';

/** Three real peers with the stream of `selfman tv publish --test`. */
export class TestStream {
  system = new RealSystem(['--ingress', '127.0.0.1:0']);

  async start() {
    for (let i = 0; i < 3; i++) await this.system.add();
    await this.system.untilCells('the cells have their members', ({ members }) => members.length === 3, 60_000);
    const data = join(this.system.peers[0].data, '..');
    await promisify(execFile)(process.execPath, [program, 'tv', 'publish', '--test', '--data', data]);
    // Viewers start some segments behind the newest one.
    await pause(6_000);
  }

  /** Returns the report of `selfman tv list --json`. */
  async report() {
    return (await this.system.ask('/tv'))[0];
  }

  /** Returns the bytes that the peers have sent to viewers, as they count them. */
  async originBytes() {
    const texts = await Promise.all(
      this.system.peers.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()),
    );
    return texts.reduce(
      (sum, text) => sum + Number(/^selfman_video_origin_bytes_total\S* (\d+)/m.exec(text)?.[1] ?? 0),
      0,
    );
  }

  /** Returns the copies of the stream that leave the peers while `segments` new ones appear. */
  async copiesIn(segments) {
    const { url } = (await this.report()).urls[0];
    const pageFrom = async (from) => {
      const body = await (await fetch(`${url}/${streamPaths.announcements(0, from)}`)).arrayBuffer();
      return parse(announcementPage, new Uint8Array(body)).value.map(readAnnouncement);
    };
    let next = (await pageFrom(0)).at(-1).sequence + 1;
    // Both readings are taken between two segments.
    const readAfter = async (count) => {
      let size = 0;
      for (const end = next + count; next < end; await pause(100)) {
        const page = await pageFrom(next);
        size += page.reduce((sum, one) => sum + one.size, 0);
        next += page.length;
      }
      await pause(1_000);
      return { size, sent: await this.originBytes() };
    };
    const before = await readAfter(1);
    const after = await readAfter(segments);
    return (after.sent - before.sent) / after.size;
  }

  stop() {
    return this.system.stop();
  }
}
