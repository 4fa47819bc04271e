import { levelFor } from '../../foundation/base/index.ts';
import { refusalIn } from '../../management/httpApi/client/index.ts';
import { linesOf, sendOnce } from '../connection/deployLines.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { checkLevel } from '../connection/levelCheck.ts';
import { Exit } from '../core/exit.ts';
import { summaryOf } from './publish.ts';

/** Ends a live stream, and waits until its recording plays. */
export async function endStream(name: string, flags: PeerFlags): Promise<void> {
  await checkLevel('tv end', levelFor.videoEvents, 'the current version', flags, 'changed');

  const { response } = await sendOnce(`/tv/${encodeURIComponent(name)}/end`, 'POST', flags, undefined);
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  for await (const line of linesOf(response)) {
    if (line.kind === 'error') throw new Exit(1, `${name}: ${line.error}.`);
    if (line.kind !== 'stream') continue;

    const { source, state } = line.stream;
    if (source !== 'file') return console.log(`Ended ${name}. It has no recording.`);
    if (state === 'stopped') return console.log(`Ended ${name}. Serve its recording with: selfman tv start ${name}`);
    return console.log(`Ended ${name}. Its link now plays the recording.\n${summaryOf(line.stream)}`);
  }

  throw new Exit(1, 'The peer stopped before it was done. Run the same command again.');
}
