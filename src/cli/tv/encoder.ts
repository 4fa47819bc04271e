import type { EncoderAccess } from '../../management/httpApi/index.ts';
import { deployKeyIn } from '../connection/deployKey.ts';
import { fetchText, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';

/** Prints the SRT addresses of a stream. */
export async function printEncoderLines(name: string, flags: PeerFlags): Promise<void> {
  const path = `/tv/${encodeURIComponent(name)}/encoder`;
  const response = await fetchText(path, flags, 'POST', undefined, deployKeyIn(flags.data));
  const { udpPort, urls } = (await response.json()) as EncoderAccess;
  if (urls.length === 0) throw new Exit(1, `No peer listens for ${name} now. selfman tv list shows its state.`);

  console.log(
    `In OBS, choose Settings > Stream > Custom, and paste ${urls.length > 1 ? 'one of these lines' : 'this line'} as the server:`,
  );
  for (const url of new Set(urls.map((one) => one.url))) console.log(`  ${url}`);
  console.log(`Keep it secret, and leave the stream key empty. Open UDP port ${udpPort} for the encoder.`);
}
