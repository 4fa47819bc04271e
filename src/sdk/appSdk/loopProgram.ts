import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { Store } from '../client/index.ts';
import { type AppHost, type LoopProgram, textOfThrown } from './core/index.ts';
import type { Loop } from './loop.ts';

/** Turns the asynchronous parts of a loop into callbacks. */
export function programOf(name: string, rules: Loop, store: Store<string, unknown>, { onError }: AppHost): LoopProgram {
  const reporter = (step: string) => (thrown: unknown) => onError(`${name}, ${step}`, thrown);

  return {
    type: rules.type,
    rules,
    measure: taskOf((signal) => rules.measure({ store, name, signal }), reporter('measure')),
    effect:
      rules.effect &&
      ((output, token) => taskOf((signal) => rules.effect?.(output, { name, token, signal }), reporter('effect'))),
  };
}

function taskOf(work: (signal: AbortSignal) => unknown, onThrown: (thrown: unknown) => void): LoopProgram['measure'] {
  return (done) => {
    const controller = new AbortController();
    let isDone = false;
    const end = (result: Result<unknown, string>): void => {
      isDone = true;
      if (!controller.signal.aborted) done(result);
    };

    (async () => work(controller.signal))().then(
      (value) => end(success(value)),
      (thrown) => {
        if (!controller.signal.aborted) onThrown(thrown);
        end(failure(textOfThrown(thrown)));
      },
    );
    return () => void (isDone || controller.abort());
  };
}
