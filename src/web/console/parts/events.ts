import { useEffect, useState } from 'preact/hooks';
import { type Loaded, noAnswer, request } from './requests.ts';
import { useIsActive } from './shared.ts';

const reconnectMs = 2_000;
/** A stream of reports has an event every few seconds, so this much silence means that the peer hangs. */
const silentMsMax = 12_000;

export interface StreamListener<T> {
  onMessage(value: T): void;
  onOpen?(): void;
  onProblem?(problem: string): void;
  /** The peer sends an event at each poll, also if nothing has changed. */
  readonly isPolled?: boolean;
}

/** Follows server-sent events while the page is visible and `path` is defined. */
export function useStream<T>(path: string | undefined, listener: StreamListener<T>): void {
  const isActive = useIsActive();
  useEffect(() => (path === undefined || !isActive ? undefined : follow(path, listener)), [path, isActive]);
}

/** Returns the last report of a stream. */
export function useEvents<T>(path: string): Loaded<T> {
  const [state, setState] = useState<Loaded<T>>({});
  useStream<T>(path, {
    isPolled: true,
    onMessage: (value) => setState({ value }),
    onProblem: (problem) => setState((last) => ({ ...last, problem })),
  });
  return state;
}

function follow<T>(path: string, { onMessage, onOpen, onProblem, isPolled }: StreamListener<T>): () => void {
  let source: EventSource | undefined;
  let timer: number | undefined;
  const reopenAfter = (ms: number): void => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      onProblem?.(noAnswer);
      open();
    }, ms);
  };

  const onAlive = (): void => (isPolled ? reopenAfter(silentMsMax) : clearTimeout(timer));
  const open = (): void => {
    source?.close();
    source = new EventSource(path);

    const on = (name: string, handle: (event: MessageEvent<string>) => void): void =>
      source!.addEventListener(name, (event) => {
        onAlive();
        handle(event);
      });

    onAlive();
    on('open', () => onOpen?.());
    on('message', ({ data }) => onMessage(JSON.parse(data)));
    on('problem', ({ data }) => onProblem?.(JSON.parse(data)));
    on('unchanged', () => undefined);

    on('error', () => {
      onProblem?.(noAnswer);
      // Browsers reconnect by themselves, but not after an error status.
      if (source!.readyState !== EventSource.CLOSED) return;
      reopenAfter(reconnectMs);
      // A stream does not tell its status, so a request finds out whether the login has ended.
      request('whoami').catch(() => undefined);
    });
  };

  open();
  return () => {
    clearTimeout(timer);
    source?.close();
  };
}
