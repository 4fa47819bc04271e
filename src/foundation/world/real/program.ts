import { failure, type Result, success } from '../../base/index.ts';
import { type Fault, System } from '../../component/index.ts';
import { type Address, type AskProgram, type Log, type Program, programRoot } from '../index.ts';
import { openPlatform } from './platform.ts';

/** The data folder and address of one peer, and the addresses of all peers. */
export interface ProgramOptions {
  /** The peer's data folder. */
  readonly data: string;
  readonly name: string;
  /** The address on which to listen for the other peers, as `host:port`. */
  readonly listen: Address;
  /** The addresses of all peers, including this one. */
  readonly peers: readonly Address[];
  /** Receives the notes of the peer. Without it, they are dropped. */
  readonly log?: Log;
}

/** One peer of a program that runs in the real world. */
export interface RunningProgram<Call, Answer> {
  readonly address: Address;
  /** Calls this peer and resolves with its answer. Without an answer the promise stays pending. */
  ask(call: Call): Promise<Answer>;
  /** Resolves with the fault if a bug stops the program. */
  readonly halted: Promise<Fault>;
  /** Stops the peer. Its data stays in the folder, and the next run continues with it. */
  stop(): Promise<void>;
}

const silent: Log = { note: () => undefined };

/**
 * Runs a program as a peer with real sockets and disks. The same program runs in the simulator. A failure says what
 * happened and what to do.
 */
export async function startProgram<Call, Answer, View>(
  program: Program<Call, Answer, View>,
  { data, name, listen, peers, log = silent }: ProgramOptions,
): Promise<Result<RunningProgram<Call, Answer>, string>> {
  const platform = await openPlatform({ data, name, listen, log });
  if (!platform.ok) return failure(platform.error);

  const { value } = platform;
  let halt: (fault: Fault) => void = () => {};
  const halted = new Promise<Fault>((resolve) => {
    halt = resolve;
  });

  const system = new System({
    scheduler: value.scheduler,
    onFault: ({ path, event, error }) => log.note('error', 'fault', () => `${path} at ${event}: ${String(error)}`),
    onHalt: (fault) => halt(fault),
  });
  let ask: AskProgram<Call, Answer> | undefined;
  const init = { platform: value, peers, show: () => undefined };

  const root = system.create(
    programRoot(program, init, (ref) => {
      ask = ref;
    }),
  );

  root.start();
  return success({
    address: value.address,
    halted,
    ask: (call) => new Promise((done) => ask!.tell({ call, done })),
    stop: async () => {
      root.kill();
      await value.close();
    },
  });
}
