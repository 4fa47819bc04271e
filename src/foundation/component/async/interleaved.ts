import { assert } from '../../base/index.ts';
import type { Context, Occupation, Ports } from '../index.ts';
import { begin } from './exclusive.ts';
import { underWayMax } from './limits.ts';

/** How much work a component does concurrently. */
export interface InterleaveOptions {
  /** Maximum number of pending promises. Default: 1024. Further events wait. */
  readonly underWayMax?: number;
}

/**
 * Creates a handler that lets the component handle other events while its promise is pending. Results arrive as events,
 * in the order in which the promises settle; those of an earlier setup are dropped. Call it during `setup`.
 */
export function interleaved<E, T>(
  { occupy, ref }: Pick<Context<Ports, Ports>, 'occupy' | 'ref'>,
  work: (event: E) => Promise<T>,
  done: (result: T, event: E) => void = () => {},
  options: InterleaveOptions = {},
): (event: E) => void {
  const most = options.underWayMax ?? underWayMax;
  assert(most > 0, 'underWayMax must be at least 1');

  let underWay = 0;
  let wait: Occupation | undefined;
  const settled = (): void => {
    underWay--;
    wait?.end(() => {});
    wait = undefined;
  };

  const resolved = ref<{ result: T; event: E }>(({ result, event }) => done(result, event));
  const rejected = ref<unknown>((error) => {
    throw error;
  });

  return (event) => {
    if (++underWay === most) wait = occupy(`${most} promises`, event);
    begin(() => work(event)).then(
      (result) => {
        resolved.tell({ result, event });
        settled();
      },
      (error) => {
        rejected.tell(error);
        settled();
      },
    );
  };
}
