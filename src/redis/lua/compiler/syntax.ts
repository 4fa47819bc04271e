/** A local variable. Generated code knows it by `id` alone. */
export interface Variable {
  readonly id: number;
  readonly name: string;
  /** The nesting level of the function that declares it. */
  readonly level: number;
  /** Whether a statement `v = v .. x` exists. */
  isAppendedTo: boolean;
  isUsed: boolean;
  /** Whether an inner function uses it. */
  isCaptured: boolean;
}

export type Constant = undefined | boolean | number | string;

export interface FunctionBody {
  readonly kind: 'function';
  readonly parameters: readonly Variable[];
  readonly isVararg: boolean;
  /** The table `arg` of a vararg function that never uses `...`. */
  readonly argTable: Variable | undefined;
  readonly body: Block;
}

export interface Field {
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly line: number;
}

export interface Call {
  readonly kind: 'call';
  readonly callee: Expression;
  readonly method: string | undefined;
  readonly args: readonly Expression[];
  readonly line: number;
}

export type Target =
  | { readonly kind: 'local'; readonly variable: Variable; readonly isUpvalue: boolean }
  | { readonly kind: 'global'; readonly name: string; readonly line: number }
  | { readonly kind: 'index'; readonly object: Expression; readonly key: Expression; readonly line: number };

export interface Binary {
  readonly kind: 'binary';
  readonly operator: string;
  readonly left: Expression;
  readonly right: Expression;
  readonly line: number;
}

export type Expression =
  | Target
  | Call
  | Binary
  | FunctionBody
  | { readonly kind: 'constant'; readonly value: Constant }
  | { readonly kind: 'vararg' }
  | { readonly kind: 'parentheses'; readonly inner: Expression }
  | { readonly kind: 'table'; readonly fields: readonly Field[] }
  | { readonly kind: 'unary'; readonly operator: string; readonly operand: Expression; readonly line: number };

export interface Assignment {
  readonly kind: 'assign';
  readonly targets: readonly Target[];
  readonly values: readonly Expression[];
  readonly line: number;
}

export interface ForLoop {
  readonly kind: 'numericFor' | 'genericFor';
  readonly variables: readonly Variable[];
  readonly values: readonly Expression[];
  readonly body: Block;
  readonly line: number;
}

export type Statement =
  | Call
  | Assignment
  | ForLoop
  | { readonly kind: 'declare'; readonly variables: readonly Variable[]; readonly values: readonly Expression[] }
  | { readonly kind: 'do'; readonly body: Block }
  | { readonly kind: 'while' | 'repeat'; readonly condition: Expression; readonly body: Block }
  | { readonly kind: 'if'; readonly branches: readonly (readonly [Expression, Block])[]; readonly otherwise: Block }
  | { readonly kind: 'return'; readonly values: readonly Expression[] }
  | { readonly kind: 'break' };

export type Block = readonly Statement[];

/** Returns the variable of a statement `v = v .. x`. */
export function appendedVariable({ targets, values }: Assignment): Variable | undefined {
  const target = targets[0]!;
  const value = values[0]!;
  if (targets.length > 1 || values.length > 1 || target.kind !== 'local') return undefined;
  if (value.kind !== 'binary' || value.operator !== '..' || value.left.kind !== 'local') return undefined;
  return value.left.variable === target.variable ? target.variable : undefined;
}
