import type { PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { change } from './apps.ts';
import { setPaused } from './pause.ts';
import { followFirstStart } from './rollout.ts';
import { parseServiceName } from './serviceName.ts';

interface Scaling {
  readonly app: string;
  readonly service: string;
  /** A number, or a range such as `3-10`. */
  readonly instances: string;
}

/** Sets the numbers of instances of services. 0 pauses one. */
export async function scale(words: readonly string[], flags: PeerFlags): Promise<void> {
  for (const { app, service, instances } of parseScalings(words)) {
    if (instances === '0') {
      await setPaused(`${app}.${service}`, true, flags);
      continue;
    }

    const given = await change(`/apps/${app}/scale?${new URLSearchParams({ service, instances })}`, flags);

    const { min, max } = given.instances!;
    const range = min === max ? `${min}` : `${min}-${max}`;
    const limit = range === instances.replace(/\s/g, '') ? '' : ', as many as the policy allows';
    console.log(`${app}: ${service} gets ${range} instances${limit}, until you deploy a file with another number.`);
    await followFirstStart(app, flags);
  }
}

/** Reads `shop.web=3 shop.api=2`, `shop web=3 api=2` or `shop.web 3`. */
function parseScalings(words: readonly string[]): Scaling[] {
  const [first = '', ...rest] = words;
  if (first.includes('=') || rest.length === 0) return words.map(parseScaling);
  if (!first.includes('.')) return rest.map((word) => parseScaling(`${first}.${word}`));

  return [`${first}=${rest[0]}`, ...rest.slice(1)].map(parseScaling);
}

function parseScaling(word: string): Scaling {
  const [name = '', instances = ''] = word.split('=');
  if (instances === '')
    throw new Exit(2, `Invalid number of instances: ${word}. Write APP.SERVICE=NUMBER, such as shop.web=3-10.`);

  return { ...parseServiceName(name), instances };
}
