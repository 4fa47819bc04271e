import { component } from '../component/index.ts';
import type { AskProgram, Program, ProgramInit, ProgramWith } from './program.ts';

/** The root component of one run of a program. `hand` receives the reference for calls from outside. */
export function programRoot<Call, Answer, View>(
  program: Program<Call, Answer, View>,
  init: ProgramInit<View>,
  hand: (ask: AskProgram<Call, Answer>) => void,
) {
  // A program without `init` ignores it.
  const taking = program as ProgramWith<Call, Answer, ProgramInit<View>>;
  return component('root', {
    setup: (context) => {
      const { service } = context.create(taking, init).provides;
      const inside = context.attach(service);
      hand(context.ref(({ call, done }) => inside.emit.ask({ call, reply: context.ref(done) })));
    },
  });
}
