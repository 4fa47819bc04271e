import type { JSX } from 'preact';
import { action } from '../parts/actions.ts';
import { pathWith, request } from '../parts/requests.ts';

/** A button that holds or resumes a loop, or all loops of the system if `loop` is undefined. */
export function holdButton(loop: string | undefined, isHeld: boolean): JSX.Element {
  const [verb, operation] = isHeld ? ['Resume', 'resume'] : ['Hold', 'hold'];
  const question = {
    verb,
    title: `${verb} ${loop === undefined ? 'all loops' : `the loop ${loop}`}`,
    text: isHeld ? 'It applies to all peers.' : 'A held loop does not act on any peer until it is resumed.',
    command: `selfman ${operation} ${loop ?? ''}`,
  };
  const send = async (): Promise<string> => (await request(pathWith(operation, { loop }), { method: 'POST' })).text();
  return action(loop === undefined ? `${verb} all` : verb, question, send);
}
