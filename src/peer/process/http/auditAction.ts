import { auditedLengthMax } from '../core/limits.ts';
import type { Operation } from './operation.ts';

const placeholders = /\{([\w-]+)\}/g;
const optionalParts = /\[([^\]]*)\]/g;

/** Returns the `action` of an operation with the values of a request. A refused request may lack some. */
export function actionOf(
  { route, action, input = {} }: Operation,
  path: string,
  query: (name: string) => string | undefined,
): string | undefined {
  const given = (name: string): string | undefined => {
    const position = route.split('/').indexOf(`:${name}`);
    return position < 0 ? query(name) : path.split('/')[position];
  };

  const textOf = (name: string): string => {
    const isFlag = (input as Record<string, { placeholder: string }>)[name]?.placeholder === '';
    return isFlag ? '' : given(name)?.slice(0, auditedLengthMax) || '(missing)';
  };

  const isComplete = (part: string): boolean => parametersIn(part).every((name) => given(name) !== undefined);

  return action
    ?.replace(optionalParts, (_, part: string) => (isComplete(part) ? part : ''))
    .replace(placeholders, (_, name: string) => textOf(name));
}

/** Returns the names of the parameters that an action shows. */
export function parametersIn(action: string): readonly string[] {
  return [...action.matchAll(placeholders)].map(([, name]) => name!);
}
