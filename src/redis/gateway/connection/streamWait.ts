import type { Answer, Command, CommandOf } from '../../../store/command/index.ts';

/** A command that reads streams, and for which a client can block. */
export type StreamRead = CommandOf<'readStreams' | 'readGroup'>;

export function isStreamRead(command: Command): command is StreamRead {
  return command.kind === 'readStreams' || command.kind === 'readGroup';
}

/**
 * Whether a read of streams found nothing. A blocked XREAD also keeps waiting while a key holds another type, and a
 * blocked XREADGROUP does not.
 */
export function hasNoEntries(answer: Answer, retry: StreamRead | undefined): boolean {
  if (answer.kind !== 'streams') return false;
  return answer.results.every(
    ({ outcome }) => outcome === 'nothing' || (outcome === 'wrongType' && retry?.kind === 'readStreams'),
  );
}

/** The command that a blocked client sends after each change. `$` is fixed by the first answer (STREAM-5). */
export function retryOf(command: StreamRead, first: Answer): StreamRead {
  if (command.kind === 'readGroup') return { ...command, isRetry: true };
  if (first.kind !== 'streams') return command;
  return {
    ...command,
    sources: command.sources.map(({ key }, i) => ({ key, from: 'id', after: first.results[i]!.after })),
  };
}
