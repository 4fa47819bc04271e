import type { SurgeReport } from '../../../management/httpApi/index.ts';
import { surgeCommandsMin, surgeFactor, surgeRequestsMin, surgeSamples } from './limits.ts';
import type { Sample } from './sample.ts';

/** Finds sudden rises of the traffic at this peer. */
export class SurgeDetector {
  /** The last rates of each application, the newest last. The empty name stands for the store. */
  #rates = new Map<string, readonly number[]>();

  add({ peer, apps }: Sample): void {
    const latest = [...apps].map(([app, { requestsPerSecond }]) => [app, requestsPerSecond] as const);
    latest.push(['', peer.commandsPerSecond]);
    this.#rates = new Map(
      latest.map(([app, rate]) => [app, [...(this.#rates.get(app) ?? []), rate].slice(-surgeSamples)]),
    );
  }

  get surges(): readonly SurgeReport[] {
    return [...this.#rates].flatMap(([app, rates]) => {
      const perSecond = rates.at(-1)!;
      // With the lower quartile, a surge becomes the usual rate only after it has filled most of the samples.
      const usualPerSecond = rates.toSorted((a, b) => a - b)[(rates.length - 1) >>> 2]!;
      const least = Math.max(surgeFactor * usualPerSecond, app === '' ? surgeCommandsMin : surgeRequestsMin);
      return perSecond >= least ? [{ app, perSecond, usualPerSecond }] : [];
    });
  }
}
