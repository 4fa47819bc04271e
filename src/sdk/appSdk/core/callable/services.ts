import type { CallableHost } from './callableHost.ts';
import type { Caller } from './caller.ts';
import type { Exchange } from './exchange.ts';
import type { Directory } from './placement/directory.ts';

/** The parts of an instance that all its types share. */
export interface Services {
  /** The id of the instance: `NAME~RANDOM`. */
  readonly self: string;
  readonly host: CallableHost;
  readonly directory: Directory;
  readonly exchange: Exchange;
  readonly caller: Caller;
}
