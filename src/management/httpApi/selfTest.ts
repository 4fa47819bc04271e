/** The kinds of work that a machine is tested for, in their order. */
export const selfTestKinds = ['jail', 'image', 'container', 'volume', 'database', 'paths'] as const;
export type SelfTestKind = (typeof selfTestKinds)[number];

/** An element of the response to `POST /machine/check`. */
export type SelfTestResult = { readonly kind: SelfTestKind; readonly outcome: 'passed' } | SelfTestProblem;

export interface SelfTestProblem {
  readonly kind: SelfTestKind;
  /** `unsupported`: the machine lacks something that this work needs. `failed`: the work was tried. */
  readonly outcome: 'unsupported' | 'failed';
  /** Sentences without their final stop. */
  readonly problem: string;
  readonly remedy: string;
}

export function problemsIn(results: readonly SelfTestResult[]): readonly SelfTestProblem[] {
  return results.filter((result) => result.outcome !== 'passed');
}
