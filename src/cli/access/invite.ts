import { refusalIn } from '../../management/httpApi/client/index.ts';
import { candidates, fetchFirst, type PeerFlags, unreachable } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';

/** Prints the line that adds one machine to the system. Standard output has that line alone. */
export async function invite(flags: PeerFlags): Promise<void> {
  const urls = candidates(flags.http, flags.data);
  const response = await fetchFirst(urls, '/invitations', 'POST');
  if (response === undefined) throw new Exit(3, unreachable(urls, flags.data));
  if (!response.ok) throw new Exit(1, await refusalIn(response));

  console.error(
    'Run this line on the new machine within 24 hours. It adds one peer. Keep it secret: a peer can read and change all data. ' +
      'To keep it out of the shell history, run selfman join alone and paste the line.',
  );
  console.log(`selfman join ${(await response.text()).trim()}`);
}
